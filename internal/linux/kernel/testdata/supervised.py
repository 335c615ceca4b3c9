"""supervised.py PLACE END: a server that prints its last words in some process, and then ends in some way."""
import os, signal, socket, sys, time

place, end = sys.argv[1:]


def finish():
    for _ in range(200):  # enough for the process to answer some writes itself
        os.write(2, b"word\n")
    if end == "sigpipe":
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        reader, writer = os.pipe()
        os.close(reader)
        os.write(writer, b"x")
    if end == "terminated-with-code":
        signal.signal(signal.SIGTERM, lambda *_: os._exit(143))
    if end.startswith("terminated"):
        time.sleep(100)
    os._exit(int(end))


if place == "client":
    finish()
server = socket.socket(type=socket.SOCK_DGRAM if place == "udp" else socket.SOCK_STREAM)
server.bind(("", 7000))
if place == "udp":
    finish()
server.listen()
if place == "listener":
    finish()
child = os.fork()
if child == 0:
    if place == "worker":
        socket.create_connection(("127.0.0.1", 7000))
        server.accept()
    finish()
time.sleep(1)
os.kill(child, signal.SIGTERM)
os.wait()
