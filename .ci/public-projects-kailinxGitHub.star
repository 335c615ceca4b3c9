# Decodes the messages of kailinxGitHub/Raft: lines of NAME=VALUE fields, separated by "|".

paired = True

def entry(text):
    index, term, command = text.split(",", 2)
    return {"index": int(index), "term": int(term), "command": command}

def value(name, text):
    if name in ("type", "snapshotData"):
        return text
    if name == "entries":
        return [entry(part) for part in text[1:-1].split(";") if part]
    return json(text)

def decode(stream):
    fields = [field.split("=", 1) for field in stream.until("\n").split("|")]
    return {name: value(name, text) for name, text in fields}
