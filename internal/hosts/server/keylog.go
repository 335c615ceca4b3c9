package server

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire/framing"
)

// keyLog holds the TLS session secrets of one run. They come from the memory of Go programs and from wire.keylog, and
// serve only to decode messages: they are never printed or stored.
type keyLog struct {
	secrets map[secretName][]byte
	// files holds the key log of each host's latest boot, by its addresses.
	files map[netip.Addr]*keyLogFile
	// known and unknown hold the ports of the connections whose secrets were found, and were not.
	known, unknown []uint16
}

type secretName struct{ label, clientRandom string }

type keyLogFile struct {
	host *host
	path string
	// read is the length of the lines that have been read.
	read int64
}

// newKeyLog returns nil unless secrets are wanted, because finding the place to patch in a Go program takes time.
func newKeyLog(wanted bool) *keyLog {
	if !wanted {
		return nil
	}
	return &keyLog{secrets: map[secretName][]byte{}, files: map[netip.Addr]*keyLogFile{}}
}

// attach collects the secrets of a host that is about to boot. A nil keyLog does nothing.
func (k *keyLog) attach(h *host, c *kernel.Config) {
	if k == nil {
		return
	}
	c.TLSSecret = k.add
	if name := h.file.Wire.KeyLog; name != nil {
		file := &keyLogFile{host: h, path: h.absolute(name)}
		for _, addr := range append([]netip.Addr{c.Addr}, c.ExtraAddrs...) {
			k.files[addr] = file
		}
	}
}

func (k *keyLog) add(label string, clientRandom, secret []byte) {
	k.secrets[secretName{label, string(clientRandom)}] = secret
}

// forConnection returns the secrets of a connection, or nil for a nil keyLog.
func (k *keyLog) forConnection(dialed kernel.Stream) framing.Secrets {
	if k == nil {
		return nil
	}
	return func(sender framing.Direction, label string, clientRandom []byte) []byte {
		name := secretName{label, string(clientRandom)}
		file := k.files[[2]netip.AddrPort{dialed.From, dialed.To}[sender].Addr()]
		if k.secrets[name] == nil && file != nil {
			k.readFile(file)
		}
		if k.secrets[name] == nil && file != nil { // a new process may have truncated the file
			file.read = 0
			k.readFile(file)
		}
		ports := &k.known
		if k.secrets[name] == nil {
			ports = &k.unknown
		}
		if !slices.Contains(*ports, dialed.To.Port()) {
			*ports = append(*ports, dialed.To.Port())
		}
		return k.secrets[name]
	}
}

// incomplete reports whether only some of the connections to a port could be decrypted.
func (k *keyLog) incomplete() bool {
	return slices.ContainsFunc(k.unknown, func(port uint16) bool { return slices.Contains(k.known, port) })
}

// readFile adds the new lines of the form LABEL CLIENT_RANDOM SECRET.
func (k *keyLog) readFile(file *keyLogFile) {
	data := file.host.machine.Kernel.Peek(file.path, file.read)
	data = data[:bytes.LastIndexByte(data, '\n')+1]
	file.read += int64(len(data))
	for line := range strings.Lines(string(data)) {
		words := strings.Fields(line)
		if len(words) != 3 {
			continue
		}
		random, randomErr := hex.DecodeString(words[1])
		secret, secretErr := hex.DecodeString(words[2])
		if randomErr == nil && secretErr == nil {
			k.add(words[0], random, secret)
		}
	}
}
