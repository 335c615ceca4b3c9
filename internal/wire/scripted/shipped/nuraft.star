# The Asio transport of NuRaft. The formats are those of src/asio_service.cxx and the serializers beside it.

protocol = "NuRaft's Asio transport"
prefixes = [b"\x00"]
paired = True
exact = True

REQUEST, RESPONSE = 0, 1
VOTE, APPEND, SYNC_LOG, SNAPSHOT, PRE_VOTE, LAST_TYPE = 1, 3, 10, 16, 20, 29
HAS_META, HAS_TIMESTAMPS, HAS_CHECKSUMS = 0x1, 0x4, 0x10
CONFIGURATION = 2

# There is no magic number. The type and the two server IDs must be small, which rules out a length before text.
def detect(stream):
    _, kind = stream.unpack("<BB")
    return kind >= VOTE and kind <= LAST_TYPE and stream.u32le() < 1 << 24 and stream.u32le() < 1 << 24

def decode(stream):
    marker, kind, term = stream.unpack("<BB8xQ")
    if marker != (REQUEST if stream.from_client else RESPONSE) or kind > LAST_TYPE:
        fail("a header begins with marker %d and type %d" % (marker, kind))
    return request(stream, kind, term) if stream.from_client else response(stream, term)

def request(stream, kind, term):
    log_term, index, commit, size, flags = stream.unpack("<QQQI4xI")
    body = reader(stream.read(size))
    stream.connection.setdefault("unanswered", []).append(kind)
    if kind in (VOTE, PRE_VOTE):
        name = "RequestVote" if kind == VOTE else "PreVote"
        return {"type": name, "term": term, "last_log_index": index, "last_log_term": log_term}
    if kind == APPEND:
        return {
            "type": "AppendEntries",
            "term": term,
            "prev_log_index": index,
            "prev_log_term": log_term,
            "leader_commit": commit,
            "entries": [entry(stream, *e) for e in entries(body, flags)],
        }
    if kind == SNAPSHOT:
        return {
            "type": "InstallSnapshot",
            "term": term,
            "last_included_index": index,
            "last_included_term": log_term,
            "done": is_last_chunk(entries(body, flags)[0][2]),
        }
    if kind == SYNC_LOG:  # the log for a joining server, in the application's own format
        return {"type": "OtherEntries"}
    return None

# Responses keep the order of the requests. Their own type misleads: a forwarded write gets that of an append.
def response(stream, term):
    next_index, accepted, size = stream.unpack("<QBI8x")
    stream.read(size)
    answers = stream.connection["unanswered"].pop(0)
    if answers in (VOTE, PRE_VOTE):
        name = "RequestVoteReply" if answers == VOTE else "PreVoteReply"
        return {"type": name, "term": term, "vote_granted": accepted == 1}
    if answers == APPEND:
        position = "match_index" if accepted else "last_log_index"
        return {"type": "AppendEntriesReply", "term": term, "success": accepted == 1, position: next_index - 1}
    if answers == SNAPSHOT:
        return {"type": "InstallSnapshotReply", "term": term, "success": accepted == 1}
    return None

# entries returns the term, type and data of each entry in a request's body.
def entries(r, flags):
    if flags & HAS_META:
        r.read(r.u32le())
    extras = (8 if flags & HAS_TIMESTAMPS else 0) + (5 if flags & HAS_CHECKSUMS else 0)
    found = []
    while r.remaining():
        term, kind = r.unpack("<QB")
        r.read(extras)
        found.append((term, kind, r.read(r.u32le())))
    return found

# Every leader begins with a configuration entry, which is a membership change only if it has new servers or roles.
def entry(stream, term, kind, data):
    changes = False
    if kind == CONFIGURATION:
        roles = configuration(reader(data))
        changes = roles != stream.cluster.setdefault("roles", roles) or any(roles.values())
    return {"term": term, "membership": changes, "command": [kind, data]}

# configuration returns the flags of each server by its ID. A voter has none.
def configuration(r):
    r.read(r.unpack("<17xI")[0])
    roles = {}
    for _ in range(r.u32le()):
        server = r.unpack("<I4x")[0]
        r.until(b"\x00")  # its address
        r.until(b"\x00")  # the application's note
        roles[server] = r.unpack("<B4x")[0]
    return roles

def is_last_chunk(data):
    r = reader(data)
    r.read(25)  # the snapshot's type, position and size
    configuration(r)
    return r.unpack("<8xB")[0] == 1
