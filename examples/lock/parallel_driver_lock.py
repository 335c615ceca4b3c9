#!/usr/bin/python3
import base64, http.client, json, os, random, time

def check(kind, condition, message):
    line = {"antithesis_assert": {"assert_type": kind, "condition": condition, "message": message}}
    with open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "a") as f:
        f.write(json.dumps(line) + "\n")

def txn(compare, action):
    while True:  # faults cause errors, so try the nodes until one answers
        try:
            c = http.client.HTTPConnection(random.choice(os.environ["RAFTSIM_NODES"].split(",")), 2379, timeout=2)
            c.request("POST", "/v3/kv/txn", json.dumps({"compare": [compare], "success": [action]}))
            if (r := c.getresponse()).status == 200:
                return json.load(r).get("succeeded", False)
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(0.1)

for _ in range(10):
    key, me = base64.b64encode(b"lock").decode(), os.urandom(8).hex()  # etcd takes hex digits for base64
    got = txn({"key": key, "target": "VERSION", "version": 0}, {"request_put": {"key": key, "value": me}})
    if got:
        os.mkdir("holder-" + me)  # all commands share the working directory
        time.sleep(0.2)
        check("always", sum(f.startswith("holder-") for f in os.listdir()) == 1, "one holder at a time")
        os.rmdir("holder-" + me)
    check("sometimes", not got, "the lock is contended")
    txn({"key": key, "target": "VALUE", "value": me}, {"request_delete_range": {"key": key}})
    time.sleep(random.random() / 2)
