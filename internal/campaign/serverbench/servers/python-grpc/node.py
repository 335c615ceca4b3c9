# A Raft node as courses build them: grpcio, a thread per peer, and unary calls. Reads go through the log.
import json, os, random, re, sys, threading, time
from concurrent.futures import ThreadPoolExecutor

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

ME, ADDRESS, PEERS = int(sys.argv[1]), sys.argv[2], [peer for peer in sys.argv[3].split(",") if peer]
ELECTION, HEARTBEAT = int(sys.argv[4]) / 1000, int(sys.argv[5]) / 1000
PROTO = open(os.path.join(os.path.dirname(__file__), "raft.proto")).read()


def message_classes():  # spares users the protobuf compiler
    file = descriptor_pb2.FileDescriptorProto(name="raft.proto", syntax="proto3")
    Field = descriptor_pb2.FieldDescriptorProto
    for name, body in re.findall(r"message (\w+) \{(.*?)\}", PROTO, re.S):
        message = file.message_type.add(name=name)
        for repeated, kind, field, number in re.findall(r"(repeated )?(\w+) (\w+) = (\d+)", body):
            if repeated:
                message.field.add(name=field, number=int(number), label=Field.LABEL_REPEATED, type_name="." + kind)
            else:
                message.field.add(name=field, number=int(number), type=getattr(Field, "TYPE_" + kind.upper()))
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    make = getattr(message_factory, "GetMessageClass", None) or message_factory.MessageFactory(pool).GetPrototype
    return {m.name: make(pool.FindMessageTypeByName(m.name)) for m in file.message_type}


pb = message_classes()
METHODS = re.findall(r"rpc (\w+)\((\w+)\) returns \((\w+)\)", PROTO)


class Node:
    def __init__(self):
        self.changed = threading.Condition()
        self.term, self.vote, self.log = 0, 0, [[0, "", ""]]
        self.journal = open("journal", "a+")
        self.journal.seek(0)
        intact = 0
        for line in self.journal:
            try:
                self.term, self.vote, start, entries = json.loads(line[:line.index("\n")])
            except ValueError:  # a torn tail
                break
            self.log[start:] = entries
            intact += len(line)
        self.journal.truncate(intact)
        self.role, self.votes, self.commit, self.data, self.outcomes = "follower", 0, 0, {}, {}
        self.postpone_election()

    def postpone_election(self):
        self.deadline = time.monotonic() + random.uniform(ELECTION, 2 * ELECTION)

    def persist(self, start=None):
        start = start or len(self.log)
        print(json.dumps([self.term, self.vote, start, self.log[start:]]), file=self.journal, flush=True)
        os.fsync(self.journal)

    def observe(self, term):
        if term > self.term:
            self.term, self.vote, self.role = term, 0, "follower"
            self.persist()
            self.changed.notify_all()

    def append(self, key, value):
        self.log.append([self.term, key, value])
        self.persist(len(self.log) - 1)
        self.advance()
        self.changed.notify_all()

    def apply(self, commit):
        for index in range(self.commit + 1, commit + 1):
            _, key, value = self.log[index]
            self.data[key] = self.outcomes[index] = value or self.data.get(key, "")
            self.commit = index
            self.changed.notify_all()

    def advance(self):
        held = sorted([len(self.log) - 1, *self.match.values()])[len(PEERS) // 2]
        if self.log[held][0] == self.term:
            self.apply(held)

    def count_vote(self):
        self.votes += 1
        if 2 * self.votes > len(PEERS) + 1:
            self.role, self.next, self.match = "leader", dict.fromkeys(PEERS, len(self.log)), dict.fromkeys(PEERS, 0)
            self.append("", "")

    def RequestVote(self, request, context):
        with self.changed:
            self.observe(request.term)
            current = (request.last_log_term, request.last_log_index) >= (self.log[-1][0], len(self.log) - 1)
            granted = request.term == self.term and self.vote in (0, request.candidate_id) and current
            if granted:
                self.vote = request.candidate_id
                self.persist()
                self.postpone_election()
            return pb["VoteReply"](term=self.term, vote_granted=granted)

    def AppendEntries(self, request, context):
        with self.changed:
            self.observe(request.term)
            previous, entries = request.prev_log_index, [[e.term, e.key, e.value] for e in request.entries]
            if request.term == self.term:
                self.role = "follower"
                self.postpone_election()
            if request.term < self.term or previous >= len(self.log) or self.log[previous][0] != request.prev_log_term:
                return pb["AppendReply"](term=self.term)
            if self.log[previous + 1:previous + 1 + len(entries)] != entries:
                self.log[previous + 1:] = entries
                self.persist(previous + 1)
            self.apply(min(request.leader_commit, previous + len(entries)))
            return pb["AppendReply"](term=self.term, success=True)

    def Access(self, request, context):
        with self.changed:
            if self.role != "leader":
                context.abort(grpc.StatusCode.FAILED_PRECONDITION, "not the leader")
            index, term = len(self.log), self.term
            self.append(request.key, request.value)
            self.changed.wait_for(lambda: self.commit >= index or self.term > term, ELECTION)
            if self.commit < index or self.log[index][0] != term:
                context.abort(grpc.StatusCode.UNAVAILABLE, "outcome unknown")
            return pb["Outcome"](value=self.outcomes[index])

    def next_request(self, peer, asked):
        with self.changed:
            due = lambda: (self.role == "candidate" and asked < self.term or
                           self.role == "leader" and self.next[peer] < len(self.log))
            while not self.changed.wait_for(due, HEARTBEAT) and self.role != "leader":
                pass
            if self.role == "candidate":
                return "RequestVote", pb["VoteRequest"](
                    term=self.term, candidate_id=ME, last_log_index=len(self.log) - 1, last_log_term=self.log[-1][0])
            previous = self.next[peer] - 1
            return "AppendEntries", pb["AppendRequest"](
                term=self.term, leader_id=ME, prev_log_index=previous, prev_log_term=self.log[previous][0],
                entries=[dict(term=t, key=k, value=v) for t, k, v in self.log[previous + 1:]],
                leader_commit=self.commit)

    def serve_peer(self, peer):
        channel, asked = grpc.insecure_channel(peer, [("grpc.max_reconnect_backoff_ms", 1000)]), 0
        calls = {name: channel.unary_unary("/Raft/" + name, pb[request].SerializeToString, pb[reply].FromString)
                 for name, request, reply in METHODS}
        while True:
            method, request = self.next_request(peer, asked)
            try:
                reply = calls[method](request, timeout=ELECTION / 2)
            except grpc.RpcError:
                time.sleep(HEARTBEAT)
                continue
            with self.changed:
                self.observe(reply.term)
                asked = request.term
                if request.term != self.term:
                    continue
                if method == "RequestVote":
                    if reply.vote_granted and self.role == "candidate":
                        self.count_vote()
                elif reply.success:
                    self.match[peer] = request.prev_log_index + len(request.entries)
                    self.next[peer] = self.match[peer] + 1
                    self.advance()
                else:
                    self.next[peer] = max(self.match[peer] + 1, request.prev_log_index - 8)

    def campaign_forever(self):
        while True:
            time.sleep(max(0, self.deadline - time.monotonic()))
            with self.changed:
                if time.monotonic() < self.deadline:
                    continue
                self.postpone_election()
                if self.role != "leader":
                    self.term, self.vote, self.role, self.votes = self.term + 1, ME, "candidate", 0
                    self.persist()
                    self.count_vote()
                    self.changed.notify_all()


node, server = Node(), grpc.server(ThreadPoolExecutor(10))
server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("Raft", {
    name: grpc.unary_unary_rpc_method_handler(getattr(node, name), pb[request].FromString, pb[reply].SerializeToString)
    for name, request, reply in METHODS})])
server.add_insecure_port(ADDRESS)
server.start()
for peer in PEERS:
    threading.Thread(target=node.serve_peer, args=(peer,), daemon=True).start()
node.campaign_forever()
