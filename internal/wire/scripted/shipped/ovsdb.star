# The cluster protocol of ovsdb-server: JSON-RPC notifications without a separator. The formats are those of
# ovsdb/raft-rpc.c in Open vSwitch 3.1, with the pre-votes of later releases.

protocol = "OVSDB's cluster protocol"
prefixes = ['{"id":', '{"method":', '{"params":']
exact = True

GREETINGS = ("hello_request", "add_server_request", "remove_server_request")

# The side that dials begins with a greeting, which has its server ID.
def detect(stream):
    m = stream.json()
    params = m.get("params")
    return m.get("method") in GREETINGS and type(params) == "list" and len(params) == 1 and \
           type(params[0]) == "dict" and "from" in params[0]

def decode(stream):
    m = stream.json()
    convert = METHODS.get(m.get("method"))
    return convert(m["params"][0]) if convert else None

def vote_request(p):
    m = {"type": "RequestVote", "term": p["term"]}
    if p.get("is_prevote"):  # it has the sender's current term
        m = {"type": "PreVote", "term": p["term"] + 1}
    return m | {"last_log_index": p["last_log_index"], "last_log_term": p["last_log_term"]}

# A reply names the server that has the sender's vote.
def vote_reply(p):
    name = "PreVoteReply" if p.get("is_prevote") else "RequestVoteReply"
    return {"type": name, "term": p["term"], "vote_granted": p["vote"] == p["to"]}

def append_request(p):
    return {
        "type": "AppendEntries",
        "term": p["term"],
        "prev_log_index": p["prev_log_index"],
        "prev_log_term": p["prev_log_term"],
        "leader_commit": p["leader_commit"],
        "entries": [entry(e) for e in p["log"]],
    }

# An address has the form tcp:HOST:PORT or ssl:HOST:PORT.
def entry(e):
    voters = [address.partition(":")[2] for address in e["servers"].values()] if "servers" in e else None
    return {"term": e["term"], "voters": voters, "command": [e.get("eid"), e.get("data"), e.get("election_timer")]}

# A reply repeats the position and the size of its request. Only some rejections are about that position.
def append_reply(p):
    m = {"type": "AppendEntriesReply", "term": p["term"], "success": p["result"] == "OK"}
    if m["success"]:
        m["match_index"] = p["prev_log_index"] + p["n_entries"]
    elif p["result"] == "inconsistency" and p.get("comment") != "usurped leadership":
        m["prev_log_index"], m["last_log_index"] = p["prev_log_index"], p["log_end"] - 1
    return m

def snapshot_request(p):
    return {
        "type": "InstallSnapshot",
        "term": p["term"],
        "last_included_index": p["last_index"],
        "last_included_term": p["last_term"],
    }

METHODS = {
    "vote_request": vote_request,
    "vote_reply": vote_reply,
    "append_request": append_request,
    "append_reply": append_reply,
    "install_snapshot_request": snapshot_request,
    "install_snapshot_reply": lambda p: {"type": "InstallSnapshotReply", "term": p["term"], "success": True},
    "become_leader": lambda p: {"type": "TimeoutNow", "term": p["term"]},
}
