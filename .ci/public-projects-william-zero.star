# Decodes the messages of william-zero/balsa-jraft, whose example server takes no snapshots.

exact = True

def text(body):
    return body.read(body.u16be())

def entry(body):
    term, _ = body.unpack(">qq")
    text(body)  # the entry's type
    return {"term": term, "command": body.read(body.u32be())}

def decode(stream):
    body = reader(stream.read(stream.u32be()))
    text(body)  # the sender
    kind, term = body.unpack(">4xBq")
    if kind == 1:
        text(body)  # the candidate
        return {"type": "RequestVote", "term": term, "last_log_index": body.i64be(), "last_log_term": body.i64be()}
    if kind == 2:
        return {"type": "RequestVoteReply", "term": term, "vote_granted": body.u8() == 1}
    if kind == 3:
        text(body)  # the leader
        return {
            "type": "AppendEntries",
            "term": term,
            "prev_log_index": body.i64be(),
            "prev_log_term": body.i64be(),
            "leader_commit": body.i64be(),
            "entries": [entry(body) for _ in range(body.u32be())],
        }
    if kind == 4:
        return {"type": "AppendEntriesReply", "term": term, "success": body.u8() == 1, "match_index": body.i64be()}
    fail("unknown message type %d" % kind)
