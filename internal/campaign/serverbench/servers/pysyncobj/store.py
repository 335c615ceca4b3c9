import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated

class Store(SyncObj):
    def __init__(self, ip, others):
        conf = SyncObjConf(journalFile="journal", onStateChanged=self.changed)
        super().__init__(ip + ":7001", [peer for peer in others.split(",") if peer], conf)
        self.data = {}

    def changed(self, old, new):
        if new == 2:
            print("leader of term", self.raftCurrentTerm)

    @replicated
    def access(self, key, value):  # reads go through the log too
        if value:
            self.data[key] = value
        return self.data.get(key, b"")

class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        value = self.rfile.read(int(self.headers["Content-Length"]))
        try:
            value = store.access(self.path, value, sync=True, timeout=5)
        except SyncObjException:
            return self.send_error(503)
        self.send_response(200)
        self.send_header("Content-Length", len(value))
        self.end_headers()
        self.wfile.write(value)

store = Store(sys.argv[1], sys.argv[2])
ThreadingHTTPServer((sys.argv[1], 7000), Handler).serve_forever()
