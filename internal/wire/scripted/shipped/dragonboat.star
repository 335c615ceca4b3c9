# The TCP transport of dragonboat. The formats are those of internal/transport and raftpb in v3.3 and v4.
# A connection carries messages one way, for all shards.

protocol = "dragonboat's TCP transport"
prefixes = [b"\xae\x7d\x00\x64", b"\xae\x7d\x00\xc8"]
exact = True

MAGIC, GOODBYE = 0xae7d, 0
BATCH, CHUNK = 100, 200
TYPES = {
    4: "HeartbeatReply",  # NoOP, which tells an outdated leader or candidate the sender's term
    12: "AppendEntries",
    13: "AppendEntriesReply",
    14: "RequestVote",
    15: "RequestVoteReply",
    17: "Heartbeat",
    18: "HeartbeatReply",
    24: "TimeoutNow",
    26: "PreVote",
    27: "PreVoteReply",
}
MEMBERSHIP, METADATA = 1, 3
LAST_CHUNK = (1 << 64) - 1

def decode(stream):
    magic = stream.u16be()
    if magic == GOODBYE:
        return None
    if magic != MAGIC:
        fail("a frame begins with %x instead of %x" % (magic, MAGIC))
    method, size = stream.unpack(">HQ8x")  # two checksums follow
    if method not in (BATCH, CHUNK):
        fail("unknown method %d" % method)
    fields = protobuf(stream.read(size))
    if method == CHUNK:
        return chunk(stream, fields)
    messages = [message(stream, protobuf(data)) for data in fields.get(1, [])]
    return [m for m in messages if m]

# The encoder writes every number, even a zero.
def message(stream, fields):
    name = TYPES.get(fields[1][0])
    if not name:
        return None
    shard, term, log_term, index, accepted = fields[4][0], fields[5][0], fields[6][0], fields[7][0], not fields[9][0]
    m = {"type": name, "group": shard, "replica_id": fields[3][0], "term": term}
    if name in ("AppendEntries", "Heartbeat"):
        stream.cluster[shard, stream.sender] = term
        m["leader_commit"] = fields[8][0]
    if name == "AppendEntries":
        m["prev_log_index"], m["prev_log_term"] = index, log_term
        m["entries"] = [entry(data) for data in fields.get(11, [])]
    elif name == "AppendEntriesReply" and accepted:
        m["success"], m["match_index"] = True, index
    elif name == "AppendEntriesReply":
        m["success"], m["prev_log_index"], m["last_log_index"] = False, index, fields[10][0]
    elif name in ("RequestVote", "PreVote"):
        m["last_log_index"], m["last_log_term"] = index, log_term
    elif name in ("RequestVoteReply", "PreVoteReply"):
        m["vote_granted"] = accepted
    return m

# An entry is not protobuf. Each field that is not zero follows a byte with its position: term, index, type and others.
def entry(data):
    r, numbers = reader(data), [0, 0, 0]
    tag = r.u8()
    while tag & 0x7f < len(numbers):
        numbers[tag & 0x7f] = r.u64be() if tag & 0x80 else r.uvarint()
        tag = r.u8()
    term, _, kind = numbers

    # A witness gets entries without their commands, which cannot be compared with the originals.
    return {"term": term, "membership": kind == MEMBERSHIP, "command": None if kind == METADATA else data}

# A snapshot has a connection of its own, and is answered by an AppendEntriesReply. Its chunks lack the sender's term,
# but only a follower's reply to the leader's appends or heartbeats can start the transfer.
def chunk(stream, fields):
    shard, number, count = fields[1][0], fields[4][0], fields[6][0]
    term = stream.state.setdefault("term", stream.cluster.get((shard, stream.sender)))
    if term == None:
        fail("%s sends a snapshot of shard %d, which it has not led" % (stream.sender, shard))
    return {
        "type": "InstallSnapshot",
        "group": shard,
        "replica_id": fields[3][0],
        "term": term,
        "last_included_index": fields[8][0],
        "last_included_term": fields[9][0],
        "done": count == number + 1 or count & LAST_CHUNK == LAST_CHUNK,  # a streamed snapshot has no count in advance
    }
