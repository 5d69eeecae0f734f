"""The options of Pacemaker's tools, in each spelling of Pacemaker 2 and 3."""

import re
from collections.abc import Sequence
from getopt import GetoptError, gnu_getopt

from quorate.site.read.draft import NotUnderstood

Options = dict[str, str]
"""By their first name. "command" is the last one that says what to do."""
COMMON = "help,h,?,help-all version,$ verbose,V output-as= output-to= text-fancy"
ATTRIBUTE_OPTIONS = """query,G,get-value update,v,attr-value= delete,D,delete-attr
    | quiet,q,Q node,N,U,node-uname,uname= section,lifetime,l,type,t= id,i,attr-id="""
SPELLINGS = {
    "crm_standby": ATTRIBUTE_OPTIONS,
    "crm_attribute": f"""list-options,L= {ATTRIBUTE_OPTIONS} name,n,attr-name= pattern,P=
        promotion,p set-name,s= default,d= utilization,z inhibit-policy-engine,!
        all,a score wait,W=""",
    "crm_resource": """set-parameter,p= delete-parameter,d= move,M,migrate ban,B delete,D
        clear,U,un-move,un-migrate set-property,S= fail,F restart force-demote force-stop
        force-start force-promote force-check cleanup,C refresh,R,reprobe,P wait digests validate
        list,L list-raw,l list-cts,c list-operations,O list-all-operations,o list-options=
        list-standards list-ocf-providers list-agents= list-ocf-alternatives= show-metadata=
        query-xml,q query-xml-raw,w get-parameter,g= get-property,G= locate,W constraints,a
        stack,A why,Y
        | quiet,Q resource,r= node,N,H,host-uname= parameter-value,v= meta,m utilization,z element
        set-name,s= id,nvpair,i= promoted,master expired,e lifetime,u= recursive force,f all
        resource-type,t= operation,n= interval,I= class= agent= provider= option= timeout,T=
        xml-file,x=""",
    "cibadmin": """create,C modify,M replace,R delete,D delete-all,d erase,E patch,P upgrade,u
        bump,B query,Q empty,a md5-sum,5 md5-sum-versioned,6
        | xml-text,X,crm_xml= xml-file,x= xml-pipe,p scope,o,obj_type= xpath,A= allow-create,c
        force,f timeout,t= user,U= sync-call,s local,l no-children,n node-path,e node,N,host=
        show-access,S score no-bcast,b""",
}
"""The commands, and after `|` the other options. One that ends with `=` takes a value."""
OPTIONAL_VALUE = re.compile(r"^(--(?:validate|force-check|promotion|empty|show-access))=.*")


def parse(tool: str, words: Sequence[str]) -> Options:
    """Return the options in `words`. Any word that belongs to none is under "stray".

    Raises:
        NotUnderstood: no version of `tool` takes them.
    """
    commands, others = SPELLINGS[tool].split("|")
    first_names, short, long = _getopt_tables(f"{commands} {others} {COMMON}")
    plain_words = [OPTIONAL_VALUE.sub(r"\1", word) for word in words]
    try:
        flags, stray = gnu_getopt(plain_words, short, long)
    except GetoptError:
        raise NotUnderstood("has an option that is unknown, or that lacks its value") from None
    command_names = re.findall(r"[\w-]+", commands)
    options, command = {}, ""
    for flag, value in flags:
        name = first_names[flag.lstrip("-")]
        options[name] = value
        if name in command_names:
            command = name
    return {**options, "command": command, "stray": " ".join(stray)}


def _getopt_tables(spellings: str) -> tuple[dict[str, str], str, list[str]]:
    """Return the first name of each option in `spellings`, and getopt's short and long options.

    `node,N=` gives `{"node": "node", "N": "node"}`, `"N:"` and `["node="]`.
    """
    first_names, short, long = {}, "", []
    for spelling in spellings.split():
        names, has_value = spelling.rstrip("=").split(","), spelling.endswith("=")
        for name in names:
            first_names[name] = names[0]
            if len(name) == 1:
                short += f"{name}:" if has_value else name
            else:
                long.append(f"{name}=" if has_value else name)
    return first_names, short, long
