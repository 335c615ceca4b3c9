package tap

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire/framing"
	"raftsim/raft/raftdef"
)

// keyLog holds the TLS session secrets of one run. They come from the memory of Go programs and from wire.keylog, and
// serve only to decode messages: they are never printed or stored.
type keyLog struct {
	secrets map[secretName][]byte
	// files holds the key log of each host's latest boot, by its addresses.
	files map[netip.Addr]*keyLogFile
	// known and unknown hold the ports of the connections whose secrets were found, and were not.
	known, unknown []uint16
	// usedFile is set once a secret has come from wire.keylog.
	usedFile bool
	// now returns the virtual time. It is nil without wire.keylog.
	now func() time.Duration
}

type secretName struct{ label, clientRandom string }

// KeyLogFile is the file of wire.keylog on one host of a node.
type KeyLogFile struct {
	Host *serverfile.Placement
	Path string
	// Peek returns the contents of a file on the host from an offset on, and Now the virtual time.
	Peek func(path string, offset int64) []byte
	Now  func() time.Duration
}

type keyLogFile struct {
	KeyLogFile
	// read is the length of the lines that have been read, and tail their last bytes.
	read       int64
	tail       []byte
	hasSecrets bool
}

// keyLogTail is the number of bytes that show whether a file still is the one that has been read.
const keyLogTail = 256

// newKeyLog returns nil unless secrets are wanted, because finding the place to patch in a Go program takes time.
func newKeyLog(wanted bool) *keyLog {
	if !wanted {
		return nil
	}
	return &keyLog{secrets: map[secretName][]byte{}, files: map[netip.Addr]*keyLogFile{}}
}

// Attach taps a host that is about to boot, and collects its secrets. log is nil without wire.keylog.
func (d *Decoder) Attach(c *kernel.Config, log *KeyLogFile) {
	c.Tap = d
	k := d.keyLog
	if k == nil {
		return
	}
	c.TLSSecret = k.add
	if log != nil {
		file := &keyLogFile{KeyLogFile: *log}
		k.now = log.Now
		for _, addr := range append([]netip.Addr{c.Addr}, c.ExtraAddrs...) {
			k.files[addr] = file
		}
	}
}

func (k *keyLog) add(label string, clientRandom, secret []byte) {
	k.secrets[secretName{label, string(clientRandom)}] = secret
}

// detach forgets the files of a node that is about to lose its power. A nil keyLog does nothing.
func (k *keyLog) detach(id raftdef.NodeID) {
	if k == nil {
		return
	}
	// determinism: the order is total
	for _, addr := range slices.SortedFunc(maps.Keys(k.files), netip.Addr.Compare) {
		if file := k.files[addr]; file.Host.Node == id {
			k.readFile(file)
			delete(k.files, addr)
		}
	}
}

// configure gives a new connection its secrets. A nil keyLog has none.
func (k *keyLog) configure(conn *framing.Conn, dialed kernel.Stream) {
	if k == nil {
		return
	}
	if k.now != nil {
		conn.AwaitSecrets()
	}
	conn.Decrypt(func(_ framing.Direction, label string, clientRandom []byte) []byte {
		name := secretName{label, string(clientRandom)}
		for _, file := range k.filesOf(dialed) { // either side may log the secrets of both
			if k.secrets[name] == nil {
				k.readFile(file)
			}
		}
		port := dialed.To.Port()
		switch {
		case k.secrets[name] == nil && k.now == nil:
			k.noteUnknown(dialed)
		case k.secrets[name] != nil && !slices.Contains(k.known, port):
			k.known = append(k.known, port)
		}
		return k.secrets[name]
	})
}

func (k *keyLog) noteUnknown(dialed kernel.Stream) {
	if port := dialed.To.Port(); !slices.Contains(k.unknown, port) {
		k.unknown = append(k.unknown, port)
	}
}

// filesOf returns the key logs at the ends of a connection.
func (k *keyLog) filesOf(dialed kernel.Stream) []*keyLogFile {
	files := []*keyLogFile{k.files[dialed.From.Addr()], k.files[dialed.To.Addr()]}
	return slices.DeleteFunc(files, func(f *keyLogFile) bool { return f == nil })
}

// incomplete reports whether only some of the connections to a port could be decrypted.
func (k *keyLog) incomplete() bool {
	return slices.ContainsFunc(k.unknown, func(port uint16) bool { return slices.Contains(k.known, port) })
}

// readFile adds the new lines of the form LABEL CLIENT_RANDOM SECRET. They end in LF, CRLF or CR (RFC 9850).
func (k *keyLog) readFile(file *keyLogFile) {
	data, unchanged := bytes.CutPrefix(file.Peek(file.Path, file.read-int64(len(file.tail))), file.tail)
	if !unchanged { // a new process has replaced the file
		file.read, file.tail, data = 0, nil, file.Peek(file.Path, 0)
	}
	data = data[:bytes.LastIndexAny(data, "\r\n")+1]
	if len(data) == 0 {
		return
	}
	file.read, file.tail = file.read+int64(len(data)), data[max(len(data)-keyLogTail, 0):]
	isBreak := func(r rune) bool { return r == '\r' || r == '\n' || r == '\ufeff' }
	for line := range strings.FieldsFuncSeq(string(data), isBreak) {
		words := strings.Fields(line)
		if len(words) != 3 {
			continue
		}
		random, randomErr := hex.DecodeString(words[1])
		secret, secretErr := hex.DecodeString(words[2])
		if randomErr == nil && secretErr == nil {
			k.add(words[0], random, secret)
			k.usedFile, file.hasSecrets = true, true
		}
	}
}

// secretsError says why a connection could not be decrypted with wire.keylog.
type secretsError struct{ error }

// Is lets a port whose secrets are never logged count as one with another protocol.
func (secretsError) Is(target error) bool { return target == framing.ErrUnknownProtocol }

const synchronousLogging = "write each secret at once, as with fs.appendFileSync in Node's keylog event"

var errLateSecret = errors.New("a TLS secret reached wire.keylog only after its sender had stopped; log on both " +
	"sides, and " + synchronousLogging)

// missing describes the key logs of a connection whose secrets they lack.
func (k *keyLog) missing(dialed kernel.Stream) error {
	var states []string
	advice := "have the program write its secrets there, as with SSLKEYLOGFILE"
	for _, file := range k.filesOf(dialed) {
		state := "lacks the secrets of this session"
		switch data := file.Peek(file.Path, 0); {
		case data == nil:
			state = "does not exist"
		case len(data) == 0:
			state = "is empty"
		case !bytes.ContainsAny(data[len(data)-1:], "\r\n"):
			state, advice = "ends in an unfinished line", "end every line, and "+synchronousLogging
		case !file.hasSecrets:
			state = "has no line of the form LABEL CLIENT_RANDOM SECRET"
		default:
			advice = "log the secrets of every session, and " + synchronousLogging
		}
		states = append(states, fmt.Sprintf("%s on %s %s", printable.Line(file.Path), file.Host.Name, state))
	}
	if len(states) == 0 {
		states = []string{"both nodes have lost power"}
	}
	return fmt.Errorf("a TLS connection cannot be decrypted with wire.keylog: %s; %s", strings.Join(states, ", and "),
		advice)
}
