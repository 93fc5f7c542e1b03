# SPDX-License-Identifier: Apache-2.0
"""Commands that are put together from their parts: a pool of whole lines never lets two keys meet that nobody thought of.

<name> stands for one row of that rule, <name?> for one or for nothing.  The other marks are those of words.py."""
import random
import re

import library
from rarer import rows
from site_of_both import NAMES

RULES = {name: rows(text) for name, text in {
    # reservations
    "res": "res res res2",
    "node": " ".join(NAMES),
    "nodes": "<node> <node> <node>,<node> <node>,<node>,<node>",
    "start": "now now now now+1hour now+1day",
    "length": "duration=40 duration=300 duration=infinite endtime=now+2days",
    "whose": "users=alice users=alice users=alice,bob users=-bob accounts=phys accounts=-chem groups=alice qos=normal,high",
    "size": """
nodes=<nodes>\nnodes=<nodes>\nnodes=ALL\nnodecnt={1-5} <among?>\nnodecnt={1-3} <among?>\nnodes=<nodes> nodecnt={1-3}
corecnt={1-20} <among?>\nnodes=<nodes> corecnt={1-10}\nnodecnt=2 corecnt={1-12}\ntres=cpu={1-20}\nlicenses=lic:{1-4} flags=any_nodes
tres=gres/gpu={1-7} partitionname=gpu\ntres=gres/gpu={1-3} nodes=g{1-2}\ntrespernode=gres/gpu={1-3} nodecnt=2 partitionname=gpu""",
    "among": "partitionname=gpu partitionname=shared features=ib features=intel features='amd&ib' features='big|gpu'",
    "flags": "flags=<flag> flags=<flag>,<flag>",
    "flag": "maint overlap ignore_jobs ignore_jobs daily weekly static_alloc replace_down flex no_hold_jobs_after user_delete",
    "sign": "= += -=",
    "rebooked": """
nodes<sign><nodes>\nnodecnt={0-5}\nnodes=\nflags<sign><flag>\nusers=<user>\naccounts<sign>{A}\nqos={Q}\nduration=<minutes>
endtime=now+3hours\nstarttime=now+2hours\nlicenses=lic:2\npartitionname=gpu\nfeatures=\ncomment=x\nskip""",
    "user": "alice bob root",
    # a job that moves and changes at once
    "minutes": "5 25 90 600",
    "home": "Partition={P}\nQOS={Q}\nAccount={A}\nPartition={P} QOS={Q}\nPartition={P} Account={A}",
    "besides": "TimeLimit=<minutes> TimeLimit=<minutes> TimeMin=<minutes> NumNodes={1-4} Comment=x Nice=-5",
    # the tree of accounts; rarer.NOBODY takes these names away again
    "account": "sub sub2",
    "accounts": "<account> <account> sub,sub2",
    "parent": "parent=<account> parent=phys parent=root",
    "people": "carol dave carol,dave",
    "where": "account=<account> partition=main cluster=linux",
    "given": "partition=main partition=main,gpu wckey=w1,w2 adminlevel=operator <limit> <limit>",
    "limit": """
GrpJobs={0-5}\nGrpJobs=-1\nMaxJobs={1-3}\nMaxJobs=-1\nGrpTRES=cpu=4\nGrpTRES=cpu=-1\nGrpTRES=gres/gpu=2,node=3\nMaxWall=60\nPriority=3
Fairshare=10\nFairshare=parent\nQOS<sign>{Q}\nQOS<sign>high,small\nDefaultQOS={Q}\nDefaultQOS=-1""",
    "personal": "DefaultAccount=<account> DefaultWCKey=w{1-2} AdminLevel=none",
    **library.RULES,
}.items()}
MARK = re.compile(rf"<({'|'.join(RULES)})(\?)?>")

TREE = "; sacctmgr -nP show assoc; sacctmgr -nP show user format=user,defaultaccount,defaultwckey,admin"
POOLS = {
    "claim": rows("""
create reservationname=<res> starttime=<start> <length> <whose> <size> <flags?>
create reservationname=<res> starttime=<start> <length> <whose> <size> <flags?>
update reservationname=<res> <rebooked>\nupdate reservationname=<res> <rebooked>\ndelete reservationname=<res>"""),
    "shift": ["<home> <besides>"],
    "tree": [line + TREE for line in rows("""
add account <accounts> <parent?> <limit?>\nadd user <people> account=<accounts> <given?> <given?>\nadd user <people> account=<account>
modify account <account> set <parent>\nmodify account <accounts> set <limit>\nmodify user <people> <where?> set <limit>
modify user <people> <where?> set <personal>\ndelete user <people> <where?>\ndelete user <people> wckey=w2\ndelete account <account>""")],
}


def expand(draw: random.Random, text: str) -> str:
    """That text with words for the names of rules."""
    def words(mark: re.Match[str]) -> str:
        return "" if mark[2] and draw.random() < .5 else expand(draw, draw.choice(RULES[mark[1]]))
    return " ".join(MARK.sub(words, text).split()) if MARK.search(text) else text
