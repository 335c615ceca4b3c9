"""A Raft store with a thread per peer and connection: threads.py IP PEERS [BUG]. It never syncs."""
import json, os, random, socket, sys, threading, time

me, peers, bug = sys.argv[1], sys.argv[2].split(","), "".join(sys.argv[3:])
lock = threading.Lock()
appended, committed, applied = (threading.Condition(lock) for _ in range(3))
term, vote, log = json.load(open("state")) if os.path.exists("state") else (0, None, [{"term": 0}])
role, commit, due = "follower", 0, 0
match, data, results, abandoned = {}, {}, [None], set()


def save():
    with open("state" if bug == "in-place" else "new", "w") as f:
        f.write(json.dumps([term, vote, log]))
    os.rename(f.name, "state")


def spawn(target, *args):
    threading.Thread(target=target, args=args, daemon=True).start()


def reset_timer():
    global due
    due = time.monotonic() + random.uniform(0.3, 0.6)


def observe(other):
    global term, vote, role
    if other > term:
        if role == "leader":
            if bug == "exit-when-deposed":
                os._exit(1)
            reset_timer()
        term, vote, role = other, None, "follower"
        save()


def call(peer, **request):
    """Releases the lock meanwhile. Returns None unless a reply has come within the term."""
    lock.release()
    try:
        with socket.create_connection((peer, 7000), 0.2) as link:
            link.sendall(json.dumps(request).encode() + b"\n")
            reply = json.loads(link.makefile().readline())
    except (ValueError if bug == "peer-down" else (OSError, ValueError)):
        return None
    finally:
        lock.acquire()
    observe(reply["term"])
    return reply if term == request["term"] else None


def ask(peer, election, votes):
    global role
    with lock:
        reply = call(peer, type="RequestVote", term=election, candidate_id=me, last_log_index=len(log) - 1,
                     last_log_term=log[-1]["term"])
        if not reply or not reply["vote_granted"] or role != "candidate":
            return
        votes.append(peer)
        if 2 * len(votes) > len(peers) + 1:
            if bug == "deadlock":
                lock.acquire()
            role = "leader"
            for p in peers:
                match[p] = 0
                spawn(replicate, p, term, len(log) - 1)


def replicate(peer, own, prev):
    global commit
    with lock:
        while term == own and peer not in abandoned:
            if bug == "dead-replicator" and len(log) > 1:
                abandoned.add(peer)
                raise TimeoutError("timed out")
            entries = log[prev + 1:]
            reply = call(peer, type="AppendEntries", term=own, leader_id=me, prev_log_index=prev,
                         prev_log_term=log[prev]["term"], entries=entries, leader_commit=commit)
            if reply and not reply["success"]:
                prev -= 1
            elif reply:
                prev = match[peer] = prev + len(entries)
                index = sorted([len(log) - 1, *match.values()])[len(peers) // 2]
                if index > commit and log[index]["term"] == own:
                    commit = index
                    if bug != "no-wake-up":
                        committed.notify()
            if not reply or prev == len(log) - 1:
                appended.wait(0.15)


def apply():
    with lock:
        while committed.wait_for(lambda: commit >= len(results)):
            _, key, *value = log[len(results)]["command"].split()
            if value:
                data[key] = data[key] if bug == "missing-key" else value[0]
            results.append("OK " + data[key] if key in data else "MISSING")
            applied.notify_all()


def on_message(m):
    global vote, role, commit
    observe(m["term"])
    ok = m["term"] == term
    if m["type"] == "RequestVote":
        fresh = (m["last_log_term"], m["last_log_index"]) >= (log[-1]["term"], len(log) - 1)
        ok = ok and fresh and vote in (None, m["candidate_id"])
        if ok:
            vote = m["candidate_id"]
            save()
            reset_timer()
        return {"term": term, "vote_granted": ok}
    if ok:
        role = "follower"
        reset_timer()
    index = m["prev_log_index"]
    ok = ok and index < len(log) and log[index]["term"] == m["prev_log_term"]
    if ok:
        for index, entry in enumerate(m["entries"], index + 1):
            if index == len(log) or log[index]["term"] != entry["term"]:
                log[index:] = [entry]
                save()
        commit = max(commit, min(index, m["leader_commit"]))
        committed.notify()
    return {"term": term, "success": ok}


def on_request(line):
    if role != "leader":
        return "ERR not the leader"
    if line.split()[0] not in ("SET", "GET"):
        raise ValueError(line)
    entry, index = {"term": term - (bug == "entry-term" and len(log) > 1), "command": line}, len(log)
    log.append(entry)
    save()
    appended.notify_all()
    done = applied.wait_for(lambda: len(results) > index, 2)
    return results[index] if done and log[index] is entry else "UNKNOWN"


def serve(link):
    with link:
        for line in link.makefile():
            with lock:
                reply = json.dumps(on_message(json.loads(line))) if line[0] == "{" else on_request(line.strip())
            link.sendall(reply.encode() + b"\n")


def listen(port):
    listener = socket.create_server((me, port))
    while True:
        spawn(serve, listener.accept()[0])


spawn(listen, 7000)
spawn(listen, 8000)
spawn(apply)
reset_timer()
while True:
    time.sleep(min(max(due - time.monotonic(), 0.001), 0.3))
    with lock:
        if time.monotonic() < due:
            continue
        reset_timer()
        if role != "leader":
            term, vote, role, votes = term + 1, me, "candidate", [myself if bug == "typo" else me]
            if bug == "early-deadlock":
                lock.acquire()
            save()
            for peer in peers:
                spawn(ask, peer, term, votes)
