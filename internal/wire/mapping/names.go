package mapping

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"raftsim/internal/util/spelling"
	"raftsim/internal/wire"
)

// role is the meaning of a field.
type role uint8

const (
	term role = iota
	candidateID
	leaderID
	lastLogIndex
	lastLogTerm
	prevLogIndex
	prevLogTerm
	entries
	leaderCommit
	voteGranted
	success
	matchIndex
	entryTerm
	entryIndex
	lastIncludedIndex
	lastIncludedTerm
	group
	roles
)

type roleName struct{ key, synonyms string }

// roleNames lists each role's key in wire.fields, then its synonyms in order of preference. A synonym is looked up only
// in the kinds of message that have the role. Names with several usual meanings, such as index, are left out.
var roleNames = [roles]roleName{
	term: {"term", "currentterm currterm curterm cterm candidateterm leaderterm voterterm followerterm senderterm " +
		"nodeterm myterm termnumber termnum termno termid replyterm responseterm respterm epoch"},
	candidateID: {"candidate_id", "candidate candidatename candidateaddr candidateaddress cid"},
	leaderID:    {"leader_id", "leader leadername leaderaddr leaderaddress leaderport"},
	lastLogIndex: {"last_log_index", "lastindex lastentryindex llindex candidatelastlogindex loglength loglen " +
		"cloglength candidateloglength lastloglength logsize logindex candidatelastentryindex"},
	lastLogTerm: {"last_log_term", "lastterm lastentryterm llterm candidatelastlogterm logterm clogterm " +
		"candidatelogterm candidatelastentryterm"},
	prevLogIndex: {"prev_log_index", "previndex preventryindex prevlogentry plindex prelogindex preindex prefixlen " +
		"prefixlength prevloglength prevloglen"},
	prevLogTerm: {"prev_log_term", "prevterm preventryterm plterm prelogterm preterm prefixterm"},
	entries:     {"entries", "logentries suffix newentries entrylist logs log entry logentry"},
	leaderCommit: {"leader_commit", "leadercommitindex commitindex commit leadercommitlength commitlength commitlen " +
		"committedindex leadercommitted lastcommitindex"},
	voteGranted: {"vote_granted", "granted isvotegranted isgranted grantvote votegrant votegiven grant vote voted choice"},
	success: {"success", "issuccess successful issuccessful succeeded succeed accepted accept ok ack result verdict " +
		"status"},
	matchIndex: {"match_index", "matchedindex match ack acklength acklen ackindex ackedlength logackindex " +
		"matchlength"},
	entryTerm:         {"entry_term", "term logterm termnumber termnum termreceived"},
	entryIndex:        {"entry_index", "index logindex"},
	lastIncludedIndex: {"last_included_index", "lastincludeindex snapshotindex lastsnapshotindex lastindex"},
	lastIncludedTerm:  {"last_included_term", "lastincludeterm snapshotterm lastsnapshotterm lastterm"},
	group: {"group", "groupid raftgroupid raftgroup groupname regionid rangeid shardid shard partitionid tabletid " +
		"clusterid"},
}

// kindKeys are the keys in wire.fields that name a method or a message type.
var kindKeys = [wire.Kinds]string{
	wire.Vote: "request_vote", wire.VoteReply: "request_vote_reply",
	wire.Append: "append_entries", wire.AppendReply: "append_entries_reply",
	wire.Snapshot: "install_snapshot", wire.PreVote: "pre_vote", wire.Heartbeat: "heartbeat",
	wire.TimeoutNow: "timeout_now",
}

// none, as a value in wire.fields, says that the messages lack the field, or that no unclassified message is of the
// kind.
const none = "none"

// Names of fields that have no role in Raft itself.
var (
	typeNames     = strings.Fields("type msgtype messagetype rpctype rpc rpcname kind method action op cmd command")
	preVoteNames  = strings.Fields("prevote isprevote preelection")
	rejectedNames = strings.Fields("reject rejected denied")
	doneNames     = strings.Fields("done isdone islast")
	senderNames   = strings.Fields("from src sender senderid source nodeid voterid followerid id")
	callIDNames   = strings.Fields("msgid messageid requestid reqid rpcid correlationid traceid callid")
	replyToNames  = strings.Fields("inreplyto replyto")
	// unhandledNames are flags of a reply whose request was discarded, for example because a later one had overtaken it.
	unhandledNames = strings.Fields("abort aborted ignore ignored discard discarded dropped duplicate outoforder " +
		"expired killed")
	// mutableNames are fields of an entry that a node may change, or set for itself, when it stores the entry.
	mutableNames = strings.Fields("committed iscommitted commited commit applied isapplied executed status state acks " +
		"ackcount votes replicated replicas replicationcount timestamp time ts createdat appendedat receivedat")
)

// FieldNames returns the keys of wire.fields.
func FieldNames() []string {
	var keys []string
	for _, r := range roleNames {
		keys = append(keys, r.key)
	}
	for _, key := range kindKeys {
		if key != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// ValidateFields checks the value of wire.fields.
func ValidateFields(fields map[string]string) error {
	known := FieldNames()
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(known, key) {
			return fmt.Errorf("unknown key %q in wire.fields%s; the keys are %s",
				key, suggestion(key, known), strings.Join(known, ", "))
		}
		if fold(fields[key]) == "" {
			return fmt.Errorf("%s in wire.fields is empty; give your name for it, or %s", key, none)
		}
	}
	return nil
}

// ValidateValue checks that a key of wire.fields can be given as {field: NAME, is: VALUE}.
func ValidateValue(key string) error {
	if key != roleNames[success].key && key != roleNames[voteGranted].key {
		return fmt.Errorf("%s takes a name or a path; only success and vote_granted compare a field with a value", key)
	}
	return nil
}

func suggestion(key string, known []string) string {
	if closest := spelling.Nearest(key, known); closest != "" {
		return fmt.Sprintf(" (did you mean %s?)", closest)
	}
	return ""
}

// synonyms returns the folded names of each role, with those of wire.fields first.
func synonyms(fields map[string]string) *[roles][]string {
	var names [roles][]string
	for r, n := range roleNames {
		own := fields[n.key]
		if own == none {
			continue
		}
		if own != "" {
			names[r] = []string{fold(own)}
		}
		names[r] = append(append(names[r], fold(n.key)), strings.Fields(n.synonyms)...)
	}
	return &names
}

var abbreviations = strings.NewReplacer("idx", "index", "previous", "prev")

// fold removes case, punctuation and common abbreviations from a name.
func fold(name string) string {
	return abbreviations.Replace(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name))
}

// fillers are the words that surround the name of an RPC in a method or a message type. Longer words come first.
var (
	fillers = strings.NewReplacer("request", "", "req", "", "rpc", "", "handler", "", "handle", "", "receive", "",
		"process", "", "send", "", "raft", "", "message", "", "msg", "", "args", "", "dto", "", "type", "",
		"stream", "", "batch", "")
	replyWords = strings.NewReplacer("response", "", "result", "", "reply", "", "resp", "", "res", "", "ack", "")
)

// kindOfName returns the kind that a method or a message type names, or 0.
func kindOfName(name string) wire.Kind {
	name = fold(name[strings.LastIndexAny(name, "/.")+1:])
	stem := fillers.Replace(name)
	request := replyWords.Replace(stem)
	var kind wire.Kind
	switch request {
	case "vote", "votes", "forvote", "askvote", "getvote":
		kind = wire.Vote
	case "prevote":
		kind = wire.PreVote
	case "append", "appendentries", "appendentry", "appendlog", "appendlogs", "appendlogentries", "replicate",
		"replicatelog", "replicatelogs", "log":
		kind = wire.Append
	case "heartbeat":
		kind = wire.Heartbeat
	case "installsnapshot", "snapshot":
		kind = wire.Snapshot
	default:
		if stem == "timeoutnow" {
			return wire.TimeoutNow
		}
		return 0
	}
	if request != stem {
		kind++
	}
	return kind
}

// forwards reports whether a method's name says that it passes on a client's request. Some reuse the type of
// AppendEntries for that.
func forwards(name string) bool {
	name = fold(name[strings.LastIndexAny(name, "/.")+1:])
	return slices.ContainsFunc([]string{"forward", "propos", "client", "leader", "redirect", "status", "state"},
		func(word string) bool { return strings.Contains(name, word) })
}

// mentionsMembers reports whether a folded name speaks of the cluster's membership.
func mentionsMembers(key string) bool {
	words := []string{"config", "confchange", "member", "addserver", "removeserver", "addnode", "removenode", "addpeer",
		"removepeer", "clusterchange"}
	// These are also parts of unrelated words.
	whole := []string{"conf", "cfg", "confstate", "voters"}
	return slices.Contains(whole, key) ||
		slices.ContainsFunc(words, func(word string) bool { return strings.Contains(key, word) })
}
