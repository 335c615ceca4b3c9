# JetStream's Raft, which travels as messages with the subjects $NRG.* on the routes between NATS servers.
# The formats are those of server/route.go and server/raft.go in nats-server 2.9 to 2.15.

protocol = "NATS routes"
prefixes = ["CONNECT {", "INFO {"]
exact = True

ADD_PEER, REMOVE_PEER = b"\x03", b"\x04"
SNAPSHOTS = (b"\x01", b"\x06")
VOTE_REPLY_SIZE, SNAPSHOT_REQUEST_SIZE = 17, 24

def decode(stream):
    line = stream.until("\r\n")
    if line[:5] not in ("RMSG ", "HMSG ", "LMSG "):
        if line[:5] == "INFO " and json(line[5:]).get("compression", "").startswith("s2"):
            fail("the route is compressed; set compression: off in the cluster block")
        return None

    # The words are [origin] [account] subject [reply] [header size] size.
    words = line.split(" ")
    size = int(words[-1])
    body = stream.read(size + 2)
    if " $NRG." not in line or words[0] != "RMSG":
        return None
    at = 1 if words[1][:5] == "$NRG." else 2
    subject, inbox = words[at], words[at + 1] if at + 2 < len(words) else None
    kind, r = subject[:7], reader(body[:size])

    if kind == "$NRG.AE":
        return append(stream, r, subject[8:], inbox, False)
    if kind == "$NRG.V.":
        return vote_request(stream, r, subject[7:], inbox)
    if kind not in ("$NRG.R.", "$NRG.CR"):
        return None  # such as proposals, and the acknowledgements of a catch-up, which count toward no quorum

    # An answer goes to an inbox, which only the message that named it connects with a group.
    named = stream.cluster.get(subject)
    if not named:
        fail("a message goes to %s, which no earlier message has named" % subject)
    group, takes_appends = named
    if takes_appends:
        return append(stream, r, group, inbox, True)
    if size == VOTE_REPLY_SIZE:
        return vote_reply(stream, r, group, subject)
    if inbox:
        stream.cluster[inbox] = (group, True)
    return None if size == SNAPSHOT_REQUEST_SIZE else append_reply(stream, r, group, inbox)

def vote_request(stream, r, group, inbox):
    term, last_term, index = r.unpack("<QQQ")
    stream.cluster[inbox] = (group, False)
    stream.cluster.setdefault((inbox, stream.receiver), []).append(term)
    return {"type": "RequestVote", "group": group, "term": term, "last_log_index": index, "last_log_term": last_term}

def vote_reply(stream, r, group, inbox):
    term, flags = r.unpack("<Q8xB")
    granted = flags & 1 == 1

    # Older servers reply with the term that they had before the request, so a vote gets a term only if the unanswered
    # requests that fit have the same one. Replies keep the order of the requests, so each one settles the oldest.
    asked = stream.cluster.get((inbox, stream.sender), [])
    fitting = set([t for t in asked if t >= term])
    if asked:
        asked.pop(0)
    if granted:
        term = fitting.pop() if len(fitting) == 1 else None
    return {"type": "RequestVoteReply", "group": group, "term": term, "vote_granted": granted}

def append(stream, r, group, inbox, catchup):
    entry_term, commit, prev_term, prev_index, count = r.unpack("<8xQQQQH")
    if inbox:
        stream.cluster[inbox] = (group, False)

    # All parts of one message share a position in the log.
    entries, types = (), ()
    if count:
        parts = [r.read(r.u32le()) for _ in range(count)]
        types = [part[:1] for part in parts]
        entries = [{"term": entry_term, "membership": ADD_PEER in types or REMOVE_PEER in types, "command": parts}]

    # A follower catches up from stored messages, which keep their first term. Newer leaders add their own.
    term = entry_term
    if not catchup:
        stream.cluster[group, stream.sender] = term
    elif count == 2 and types[0] in SNAPSHOTS:
        return {"type": "InstallSnapshot", "group": group, "term": term, "last_included_index": prev_index}
    else:
        term = r.remaining() and r.uvarint() or stream.cluster.get((group, stream.sender), term)
    return {
        "type": "AppendEntries",
        "group": group,
        "term": term,
        "prev_log_index": prev_index,
        "prev_log_term": prev_term,
        "leader_commit": commit,
        "entries": entries,
    }

def append_reply(stream, r, group, inbox):
    term, index, success = r.unpack("<QQ8xB")

    # The term is that of the follower's last entry, unless the follower rejects an outdated leader. An entry of the
    # leader's own term shows that the follower is in that term.
    leader_term = stream.cluster.get((group, stream.receiver), 0)
    if not (term == leader_term if success else not inbox and term > leader_term):
        term = None
    return {"type": "AppendEntriesReply", "group": group, "term": term, "success": success == 1, "match_index": index}
