"""n1 wins one election, and sends heartbeats as lines of JSON over TLS. The second argument says who logs the secrets:
client, server, nobody, or late, in which the client copies them a moment later, with CR as the line end.
unfinished is like late, but has no line ends."""
import json, socket, ssl, sys, threading, time

me, logs = int(sys.argv[1]), sys.argv[2]
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT if me == 1 else ssl.PROTOCOL_TLS_SERVER)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
context.load_cert_chain("/app/cert.pem", "/app/key.pem")
if logs == ("client" if me == 1 else "server"):
    context.keylog_filename = "keys.log"
elif logs in ("late", "unfinished"):
    context.keylog_filename = "own.log"
listener = socket.create_server(("", 7000))


def copy_secrets():
    time.sleep(0.0001)
    with open("own.log") as own, open("keys.log", "a") as keys:
        keys.write(own.read().replace("\n", "\r" if logs == "late" else " "))


def lead(peer):
    time.sleep(0.2)
    stream = context.wrap_socket(socket.create_connection((peer, 7000))).makefile("rw")
    if logs in ("late", "unfinished"):
        threading.Thread(target=copy_secrets).start()
    request = {"type": "RequestVote", "term": 1}
    while True:
        print(json.dumps(request), file=stream, flush=True)
        stream.readline()
        time.sleep(0.1)
        request = {"type": "AppendEntries", "term": 1}


if me == 1:
    threading.Thread(target=lead, args=("127.0.1.2",)).start()
    lead("127.0.1.3")
stream = context.wrap_socket(listener.accept()[0], server_side=True).makefile("rw")
for line in stream:
    print(json.dumps({"type": json.loads(line)["type"] + "Reply", "term": 1, "success": True}), file=stream, flush=True)
