# JetStream's Raft, which travels as messages with the subjects $NRG.* on the routes between NATS servers.
# The formats are those of server/route.go and server/raft.go in nats-server 2.9 to 2.15.

protocol = "NATS routes"
prefixes = ["CONNECT {", "INFO {"]
exact = True

PEER_STATE, ADD_PEER, REMOVE_PEER = b"\x02", b"\x03", b"\x04"
ABOUT_PEERS = (PEER_STATE, ADD_PEER, REMOVE_PEER)
SNAPSHOTS = (b"\x01", b"\x06")
APPEND_HEADER_SIZE, VOTE_REPLY_SIZE, APPEND_REPLY_SIZE, SNAPSHOT_REQUEST_SIZE = 42, 17, 25, 24
MAX_LINES = 1024

# A message is a line, a body and a line break. Most lines of Raft's messages repeat, so each is interpreted once.
def decode(stream):
    line = stream.until("\r\n")
    if line[1:5] != "MSG ":
        if line[:5] == "INFO ":
            note_info(stream, json(line[5:]))
        return None
    if " $NRG." not in line:
        stream.read(int(line.rpartition(" ")[2]) + 2)
        return None
    read_body, size, group, context = stream.state.get(line) or interpret(stream, line)
    return read_body(stream, size, group, context)

def note_info(stream, info):
    if info.get("compression", "").startswith("s2"):
        fail("the route is compressed; set compression: off in the cluster block")

    # In 2.15, a quorum counts only the peers that the log has added. That is not established for older servers.
    release = [int(number) for number in info.get("version", "").split(".")[:2] if number.isdigit()]
    if release and release < [2, 15]:
        stream.cluster["older server"] = True

# interpret returns the function that reads the body after a line, and its arguments.
def interpret(stream, line):
    # The words are RMSG [account] subject [reply] size.
    words = line.split(" ")
    if words[0] == "RMSG":
        at = 1 if words[1].startswith("$NRG.") else 2
        plan = plan_for(stream, words[at], words[at + 1] if at + 2 < len(words) else None, int(words[-1]))
    else:
        plan = (skip, int(words[-1]), None, None)
    if len(stream.state) == MAX_LINES:
        stream.state.clear()
    stream.state[line] = plan
    return plan

def plan_for(stream, subject, inbox, size):
    cluster = stream.cluster
    if subject.startswith("$NRG.V."):
        cluster[inbox] = (subject[7:], False)
        return vote_request, size, subject[7:], cluster.setdefault(("asked", inbox, stream.receiver), [])
    if subject.startswith("$NRG.AE."):
        cluster[inbox] = (subject[8:], False)
        return append, size, subject[8:], (leadership(cluster, subject[8:], stream.sender), False)
    if not subject.startswith(("$NRG.R.", "$NRG.CR.")):
        return skip, size, None, None  # such as proposals, and a catch-up's acknowledgements, which no quorum counts

    # An answer goes to an inbox, which only the message that named it connects with a group.
    if subject not in cluster:
        fail("a message goes to %s, which no earlier message has named" % subject)
    group, takes_appends = cluster[subject]
    if inbox:
        cluster[inbox] = (group, not takes_appends)
    if takes_appends:
        return append, size, group, (leadership(cluster, group, stream.sender), True)
    if size == VOTE_REPLY_SIZE:
        return vote_reply, size, group, cluster.setdefault(("asked", subject, stream.sender), [])
    if size == SNAPSHOT_REQUEST_SIZE:
        return skip, size, None, None
    if size != APPEND_REPLY_SIZE:
        fail("a reply to %s has the unknown size %d" % (subject, size))
    return append_reply, size, group, (leadership(cluster, group, stream.receiver), inbox != None, nodes(cluster))

# nodes returns a dict from the ID of each server that has sent one to its node.
def nodes(cluster):
    return cluster.setdefault("nodes", {})

# leadership returns a list whose element is the latest term in which a node has led a group.
def leadership(cluster, group, node):
    return cluster.setdefault(("led", group, node), [0])

def skip(stream, size, _group, _context):
    stream.read(size + 2)

def vote_request(stream, size, group, asked):
    term, last_term, index, peer = reader(stream.read(size + 2)).unpack("<QQQ8s")
    nodes(stream.cluster)[peer] = stream.sender
    asked.append(term)
    return {"type": "RequestVote", "group": group, "term": term, "last_log_index": index, "last_log_term": last_term}

def vote_reply(stream, _size, group, asked):
    term, peer, flags = stream.unpack("<Q8sB2x")
    nodes(stream.cluster)[peer] = stream.sender
    granted = flags & 1 == 1

    # Older servers reply with the term that they had before the request, so a vote gets a term only if the unanswered
    # requests that fit have the same one. Replies keep the order of the requests, so each one settles the oldest.
    fitting = set([t for t in asked if t >= term])
    if asked:
        asked.pop(0)
    if granted:
        term = fitting.pop() if len(fitting) == 1 else None
    return {"type": "RequestVoteReply", "group": group, "term": term, "vote_granted": granted}

def append(stream, size, group, context):
    led, catchup = context
    term, commit, prev_term, prev_index, count = stream.unpack("<8xQQQQH")
    rest = stream.read(size + 2 - APPEND_HEADER_SIZE)

    # All parts of one message share a position in the log.
    entries = ()
    if count:
        r, parts = reader(rest), []
        entries = [{"term": term, "command": parts}]
        for _ in range(count):
            part = r.read(r.u32le())
            parts.append(part)
            if part[0] in ABOUT_PEERS and parts[0][0] not in SNAPSHOTS:
                note_peers(stream.cluster, group, prev_index + 1, entries[0], part)

    # A follower catches up from stored messages, which keep their first term. Newer leaders add their own.
    if not catchup:
        led[0] = term
    elif count == 2 and parts[0][0] in SNAPSHOTS:
        return {"type": "InstallSnapshot", "group": group, "term": term, "last_included_index": prev_index}
    else:
        term = count and r.remaining() > 2 and r.uvarint() or led[0] or term
    return {
        "type": "AppendEntries",
        "group": group,
        "term": term,
        "prev_log_index": prev_index,
        "prev_log_term": prev_term,
        "leader_commit": commit,
        "entries": entries,
    }

# A leader's first entry lists its peers, and later ones add or remove a peer. An entry may be sent again, so the peers
# are kept for each position at which they change.
def note_peers(cluster, group, index, entry, part):
    history = cluster.setdefault(("peers", group, entry["term"]), {})
    known = len(entry["command"]) == 1 and "older server" not in cluster
    if part[0] == PEER_STATE:
        r = reader(part)
        size, count = r.unpack("<xII")
        history[index] = [r.read(8) for _ in range(count)]

        # While the group forms, a new leader may add itself without an entry for that.
        if cluster.setdefault(("size", group), size) == size or size != count or not known:
            return
    else:
        earlier = [i for i in history if i < index]
        known = known and earlier
        if known:
            others = [peer for peer in history[max(earlier)] if peer != part[1:]]
            history[index] = others + [part[1:]] if part[0] == ADD_PEER else others
    entry["membership"] = True
    voters = [nodes(cluster).get(peer) for peer in history[index]] if known else []
    entry["voters"] = voters if voters and None not in voters else None

def append_reply(stream, _size, group, context):
    led, asks_for_catchup, senders = context
    term, index, peer, success = stream.unpack("<QQ8sB2x")
    senders[peer] = stream.sender

    # The term is that of the follower's last entry, unless the follower rejects an outdated leader. An entry of the
    # leader's own term shows that the follower is in that term.
    if not (term == led[0] if success else not asks_for_catchup and term > led[0]):
        term = None
    return {"type": "AppendEntriesReply", "group": group, "term": term, "success": success == 1, "match_index": index}
