# JetStream's Raft, which travels as messages with the subjects $NRG.* on the routes between NATS servers.
# The formats are those of server/route.go and server/raft.go in nats-server 2.9 to 2.14.

protocol = "NATS routes"
prefixes = ["CONNECT {", "INFO {"]

ADD_PEER, REMOVE_PEER = 3, 4
SNAPSHOTS = (1, 6)

def decode(stream):
    line = stream.until("\r\n")
    if not line.startswith(("RMSG ", "HMSG ", "LMSG ")):
        if line.startswith("INFO ") and json(line[5:]).get("compression", "").startswith("s2"):
            fail("the route is compressed; set compression: off in the cluster block")
        return None

    # The words are [origin] [account] subject [reply] [header size] size.
    words = line.split(" ")
    body = stream.read(int(words[-1]) + 2)
    if " $NRG." not in line or words[0] != "RMSG":
        return None
    words = words[1:-1] if words[1].startswith("$NRG.") else words[2:-1]
    subject, inbox = words[0], words[1] if len(words) > 1 else None
    r = reader(body[:-2])

    if subject.startswith("$NRG.AE."):
        return append(stream, r, subject[8:], inbox, False)
    if subject.startswith("$NRG.V."):
        return vote_request(stream, r, subject[7:], inbox)
    if not subject.startswith(("$NRG.R.", "$NRG.CR.")):
        return None

    # An answer goes to an inbox, which only the message that named it connects with a group.
    group = stream.cluster.get((stream.receiver, subject))
    if group == None:
        fail("a message goes to %s, which no earlier message has named" % subject)
    if subject.startswith("$NRG.CR."):
        return append(stream, r, group, inbox, True)
    if r.remaining() == 17:
        return vote_reply(stream, r, group, subject)
    return append_reply(stream, r, group, inbox)

def vote_request(stream, r, group, inbox):
    term, last_term, index = r.u64le(), r.u64le(), r.u64le()
    stream.cluster[stream.sender, inbox] = group
    stream.cluster.setdefault((stream.sender, inbox, stream.receiver), []).append(term)
    return dict(type = "RequestVote", group = group, term = term, last_log_index = index, last_log_term = last_term)

def vote_reply(stream, r, group, inbox):
    term, _, flags = r.u64le(), r.read(8), r.u8()
    reply = {"type": "RequestVoteReply", "group": group, "vote_granted": flags & 1 == 1}

    # Older servers reply with the term that they had before the request, so a vote gets a term only if a single
    # unanswered request fits. Replies keep the order of the requests, so each one settles the oldest.
    asked = stream.cluster.get((stream.receiver, inbox, stream.sender), [])
    fitting = [t for t in asked if t >= term]
    if asked:
        asked.pop(0)
    if not reply["vote_granted"]:
        reply["term"] = term
    elif len(fitting) == 1:
        reply["term"] = fitting[0]
    return reply

def append(stream, r, group, inbox, catchup):
    _, term, commit, prev_term, prev_index = r.read(8), r.u64le(), r.u64le(), r.u64le(), r.u64le()
    parts = [r.read(r.u32le()) for _ in range(r.u16le())]
    types = [reader(part[:1]).u8() for part in parts]
    stream.cluster[stream.sender, inbox] = group
    message = {"type": "AppendEntries", "group": group, "term": term}

    # A follower catches up from stored messages, which keep their first term. Newer leaders add their own.
    if not catchup:
        stream.cluster["leads", group, stream.sender] = term
    elif len(types) == 2 and types[0] in SNAPSHOTS:
        message.update(type = "InstallSnapshot", last_included_index = prev_index)
        return message
    else:
        message["term"] = r.remaining() and r.uvarint() or stream.cluster.get(("leads", group, stream.sender), term)

    # All parts of one message share a position in the log.
    entries = []
    if parts:
        changes_members = ADD_PEER in types or REMOVE_PEER in types
        entries = [{"term": term, "type": "membership" if changes_members else "command", "parts": parts}]
    message.update(prev_log_index = prev_index, prev_log_term = prev_term, leader_commit = commit, entries = entries)
    return message

def append_reply(stream, r, group, inbox):
    term, index, _, success = r.u64le(), r.u64le(), r.read(8), r.u8() == 1
    reply = {"type": "AppendEntriesReply", "group": group, "success": success}
    if inbox:
        stream.cluster[stream.sender, inbox] = group
    if success:
        reply["match_index"] = index

    # The term is that of the follower's last entry, unless the follower rejects an outdated leader. An entry of the
    # leader's own term shows that the follower is in that term.
    leader_term = stream.cluster.get(("leads", group, stream.receiver), 0)
    if success and term == leader_term or not success and not inbox and term > leader_term:
        reply["term"] = term
    return reply
