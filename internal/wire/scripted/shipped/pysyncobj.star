# The TCP transport of PySyncObj, without a password: a length, then a compressed pickle of protocol 2. The formats are
# those of tcp_connection.py and syncobj.py in 0.3.11 and 0.3.14. Every log begins with a placeholder at index 1, so the
# indexes here are one lower than PySyncObj's.

protocol = "PySyncObj's TCP transport"
exact = True

MEMBERSHIP = b"\x02"
PROTOCOL_2 = b"\x80\x02"

# ANY is the answer to entries whose position is not decoded, and NONE that to an append which must be rejected.
ANY, NONE = -1, -2
MAX_CACHED, MAX_CACHED_SIZE = 64, 256

# The side that dials begins with its address, which is short. A zlib header for level 3 follows the length.
def detect(stream):
    size = stream.u8()
    for expected in (0, 0, 0, 0x78, 0x5e):
        if stream.u8() != expected:
            return False
    return size > 2 and inflate(b"\x78\x5e" + stream.read(size - 2)).startswith(PROTOCOL_2)

def decode(stream):
    m = parse(stream.read(stream.u32le()), stream.cluster.setdefault("parsed", {}))
    if m == "readonly":
        fail("%s is a read-only node, which raftsim would count as a voter" % stream.sender)
    kind = m.get("type") if type(m) == "dict" else None
    if kind == "request_vote":
        return {
            "type": "RequestVote",
            "term": m["term"],
            "last_log_index": m["last_log_index"] - 1,
            "last_log_term": m["last_log_term"],
        }
    if kind == "response_vote":  # a refusal is not sent
        return {"type": "RequestVoteReply", "term": m["term"], "vote_granted": True}
    if kind == "append_entries":
        return append(m, stream.connection.setdefault(stream.receiver, []))
    if kind == "next_node_idx":
        return append_reply(m, stream.connection.setdefault(stream.sender, []), stream.cluster)
    return None

# Heartbeats and their replies repeat, so the latest short messages are parsed only once.
def parse(data, cache):
    m = cache.get(data)
    if m == None:
        m = unpickle(reader(inflate(data)))
        if len(cache) == MAX_CACHED:
            cache.clear()
        if len(data) <= MAX_CACHED_SIZE:
            cache[data] = m
    return m

# unanswered holds, for each request that expects a reply, its term, the next_node_idx of a success in 0.3.11, and its
# last index.
def append(m, unanswered):
    term, previous = m["term"], m.get("prevLogIdx")
    if "entries" not in m:  # a part of a snapshot, or of a large entry
        if m.get("transmission") == "finish" or m.get("serialized") and m["serialized"][2]:
            unanswered.append((term, ANY, None))
        return [{"type": "OtherEntries"}, {"type": "Heartbeat", "term": term}]
    if previous == None:
        unanswered.append((term, NONE, None))
        return {"type": "Heartbeat", "term": term}

    # After entries, a follower of 0.3.11 names the last of them instead of the next.
    last = previous + len(m["entries"])
    unanswered.append((term, last if m["entries"] else last + 1, last))
    return {
        "type": "AppendEntries",
        "term": term,
        "prev_log_index": previous - 1,
        "prev_log_term": m["prevLogTerm"],
        "leader_commit": m["commit_index"] - 1,
        "entries": [{"term": e[2], "membership": e[0].startswith(MEMBERSHIP), "command": e[0]} for e in m["entries"]],
    }

# fits reports whether an answer can be the success of a request. In later versions, a follower names the next entry
# after entries too. The cluster's first answer to entries shows which it does.
def fits(q, answer, cluster):
    if q[1] != q[2] or answer not in (q[2], q[2] + 1):
        return q[1] in (answer, ANY)
    return answer - q[2] == cluster.setdefault("beyond last", answer - q[2])

# A reply has no term. Replies keep the order of the requests, but a request of an earlier term gets none, so a reply
# is given a term only if all requests that fit have the same.
def append_reply(m, unanswered, cluster):
    success, answer = m["success"], m["next_node_idx"]
    if not success and not m["reset"]:  # it confirms a part of a large entry
        return None
    one_term = unanswered and unanswered[0][0] == unanswered[-1][0]
    fitting = []
    for q in unanswered:
        if not success or fits(q, answer, cluster):
            fitting.append(q)
            if one_term:
                break
    reply, last = {"type": "AppendEntriesReply", "success": success}, None
    if fitting:
        if fitting[0][0] == fitting[-1][0]:
            reply["term"], last = fitting[0][0], fitting[0][2]
        for _ in range(unanswered.index(fitting[0]) + 1):
            unanswered.pop(0)
    if success:
        reply["match_index"] = (last or answer - 1) - 1
    return reply

# The opcodes are those that pickletools lists for protocol 2. Tuples become lists.
SCALARS = {
    0x4b: lambda r: r.u8(),  # BININT1
    0x4d: lambda r: r.u16le(),  # BININT2
    0x4a: lambda r: r.i32le(),  # BININT
    0x8a: lambda r: long(r.read(r.u8())),  # LONG1
    0x58: lambda r: r.read(r.u32le()),  # BINUNICODE
    0x54: lambda r: r.read(r.u32le()),  # BINSTRING
    0x55: lambda r: r.read(r.u8()),  # SHORT_BINSTRING
    0x63: lambda r: r.until("\n") + "." + r.until("\n"),  # GLOBAL
    0x4e: lambda _: None,
    0x88: lambda _: True,
    0x89: lambda _: False,
    0x7d: lambda _: {},
    0x5d: lambda _: [],
    0x29: lambda _: [],
}
BINPUT, LONG_BINPUT, BINGET, LONG_BINGET = 0x71, 0x72, 0x68, 0x6a
MARK, TUPLE, TUPLE1, TUPLE3, APPEND, APPENDS, SETITEM, SETITEMS = 0x28, 0x74, 0x85, 0x87, 0x61, 0x65, 0x73, 0x75
REDUCE, STOP = 0x52, 0x2e

def unpickle(r):
    if r.read(2) != PROTOCOL_2:
        fail("a message is no pickle of protocol 2")
    stack, marks, memo = [], [], {}
    while True:
        op = r.u8()
        if op == BINPUT or op == LONG_BINPUT:
            memo[r.u8() if op == BINPUT else r.u32le()] = stack[-1]
        elif op in SCALARS:
            stack.append(SCALARS[op](r))
        elif op == BINGET or op == LONG_BINGET:
            stack.append(memo[r.u8() if op == BINGET else r.u32le()])
        elif op == MARK:
            marks.append(len(stack))
        elif op == TUPLE or op >= TUPLE1 and op <= TUPLE3:
            stack.append(take(stack, marks.pop() if op == TUPLE else TUPLE1 - op - 1))
        elif op == APPEND or op == APPENDS:
            items = take(stack, marks.pop() if op == APPENDS else -1)
            stack[-1].extend(items)
        elif op == SETITEM or op == SETITEMS:
            items = take(stack, marks.pop() if op == SETITEMS else -2)
            stack[-1].update(zip(items[::2], items[1::2]))
        elif op == REDUCE:  # Python 3 writes bytes as a call of _codecs.encode, or of bytes if they are empty
            args = take(stack, -2)[1]
            stack.append(args[0] if args else "")
        elif op == STOP:
            return stack[-1]
        else:
            fail("the pickle has the unknown opcode %x" % op)

def take(stack, start):
    items = stack[start:]
    for _ in items:
        stack.pop()
    return items

# long decodes a little-endian integer in two's complement.
def long(data):
    n = int(hex(data[::-1]) or "0", 16)
    return n - (1 << 8 * len(data)) if data and data[-1] >= b"\x80" else n
