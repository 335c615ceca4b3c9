package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/big"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"raftsim/raft/server"
)

// certsFlags are those of `raftd certs`.
type certsFlags struct {
	dir     string
	nodes   nodes
	clients []string
	days    int
	// force has what is there already replaced; byDefault says that nobody has named the clients.
	force, byDefault bool
}

func certsCommand(s streams) *cobra.Command {
	var f certsFlags
	cmd := &cobra.Command{
		Use:   "certs",
		Short: "Generate TLS certificates for development",
		Long: `Generate a development CA and one certificate for each node and client. A node's certificate is
valid only for that node's name and host.

An existing CA is reused. Existing certificates are replaced only with --force. The CA is valid for
20 years. If it would expire before a new certificate does, it is renewed with the same key: older
certificates stay valid, but nodes and clients need the new ca.crt.

Keep the CA key off the nodes, and use your own CA in production.`,
		Example: `  raftd certs --dir certs --nodes n1=127.0.0.1,n2=127.0.0.1,n3=127.0.0.1 --clients me`,
		Args:    wantArgs(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.byDefault = !cmd.Flags().Changed("clients")
			return makeCerts(s, &f, time.Now())
		},
	}
	pathVar(cmd.Flags(), &f.dir, "dir", "certs", "output directory")
	cmd.Flags().Var(&f.nodes, "nodes", "node names and their hosts")
	cmd.Flags().StringSliceVar(&f.clients, "clients", []string{"client"}, "client names")
	numberVar(cmd.Flags(), &f.days, "days", 365, "validity period in days")
	cmd.Flags().BoolVar(&f.force, "force", false, "replace existing certificates")
	return cmd
}

// issuer signs certificates.
type issuer struct {
	dir    string
	cert   *x509.Certificate
	key    *ecdsa.PrivateKey
	expire time.Time
	now    time.Time
}

// makeCerts makes all that are asked for.
func makeCerts(s streams, f *certsFlags, now time.Time) error {
	if f.days < 1 || f.days > 3650 {
		return usagef("--days %d: want 1 to 3650", f.days)
	}
	if len(f.nodes)+len(f.clients) == 0 {
		return usagef("--nodes or --clients is required")
	}
	for _, name := range f.clients {
		if name == "" || name != filepath.Base(name) || name == "ca" {
			return usagef("--clients %s: want plain names", quoted(name))
		}
		if _, err := server.ParseID(name); err == nil {
			return usagef("--clients %s: this name is reserved for a node", name)
		}
	}
	clients := f.clients
	if f.byDefault && !f.force {
		clients = slices.DeleteFunc(slices.Clone(clients), f.there)
	}
	if !f.force {
		for _, name := range append(names(f.nodes), clients...) {
			if f.there(name) {
				return fmt.Errorf("%s already exists: use --force to replace it, or choose another --dir",
					filepath.Join(f.dir, name+".crt"))
			}
		}
	}
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return err
	}
	i := &issuer{dir: f.dir, expire: now.AddDate(0, 0, f.days), now: now}
	if err := i.authority(s); err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(f.nodes)) {
		host := f.nodes[id]
		if h, _, err := net.SplitHostPort(host); err == nil {
			host = h
		}
		if host == "" {
			return usagef("--nodes: node %v has no host", id)
		}
		t := &x509.Certificate{
			Subject: pkix.Name{CommonName: id.String()}, URIs: []*url.URL{server.NodeURI(id)}, DNSNames: []string{id.String(), "localhost"},
			IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
			ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		}
		if ip := net.ParseIP(host); ip != nil {
			t.IPAddresses = append(t.IPAddresses, ip)
		} else {
			t.DNSNames = append(t.DNSNames, host)
		}
		if err := i.issue(s, id.String(), t); err != nil {
			return err
		}
	}
	for _, name := range clients {
		t := &x509.Certificate{Subject: pkix.Name{CommonName: name}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
		if err := i.issue(s, name, t); err != nil {
			return err
		}
	}
	return nil
}

// names are those of nodes.
func names(n nodes) []string {
	var out []string
	for id := range n {
		out = append(out, id.String())
	}
	slices.Sort(out)
	return out
}

// there says whether a certificate of that name, or its key, is there already.
func (f *certsFlags) there(name string) bool {
	for _, kind := range []string{".crt", ".key"} {
		if _, err := os.Lstat(filepath.Join(f.dir, name+kind)); err == nil {
			return true
		}
	}
	return false
}

// authority reads the authority of the folder, or makes one.
func (i *issuer) authority(s streams) error {
	certPath, keyPath := filepath.Join(i.dir, "ca.crt"), filepath.Join(i.dir, "ca.key")
	cert, err := os.ReadFile(certPath)
	if err == nil {
		key, err := os.ReadFile(keyPath)
		if err != nil {
			return fmt.Errorf("found a CA certificate but cannot read its key: %w", err)
		}
		c, k := decodePEM(cert), decodePEM(key)
		if i.cert, err = x509.ParseCertificate(c); err == nil {
			i.key, err = x509.ParseECPrivateKey(k)
		}
		if err != nil {
			return fmt.Errorf("the CA in %s is unusable; move it away to generate a new one: %w", i.dir, err)
		}
		if i.cert.NotAfter.Before(i.expire) {
			return i.renewAuthority(s)
		}
		return nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	t := &x509.Certificate{
		Subject: pkix.Name{CommonName: "raftd development authority"}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
	t.NotAfter = i.now.AddDate(authorityYears, 0, 0)
	return i.issue(s, "ca", t)
}

// authorityYears is how long an authority is good for.
const authorityYears = 20

// renewAuthority makes another certificate for the authority, with the same name and key. Whoever has the one before can go on
// until that ends.
func (i *issuer) renewAuthority(s streams) error {
	was, path := i.cert.NotAfter, filepath.Join(i.dir, "ca.crt")
	t := *i.cert
	t.NotBefore, t.NotAfter = i.now.Add(-time.Minute), i.now.AddDate(authorityYears, 0, 0)
	cert, err := i.sign(&t, &t, &i.key.PublicKey)
	if err != nil {
		return fmt.Errorf("cannot renew the CA in %s; move it away to generate a new one: %w", i.dir, err)
	}
	if i.cert, err = x509.ParseCertificate(cert); err != nil {
		return err
	}
	if err := writePEM(path, "CERTIFICATE", cert, 0o644); err != nil {
		return err
	}
	s.sayf("%s: the CA was valid only until %s and is renewed until %s; copy the new file to all nodes and clients\n",
		path, was.UTC().Format(time.DateOnly), t.NotAfter.UTC().Format(time.DateOnly))
	return nil
}

func decodePEM(text []byte) []byte {
	if b, _ := pem.Decode(text); b != nil {
		return b.Bytes
	}
	return nil
}

// issue makes a key and a certificate, and writes both.
func (i *issuer) issue(s streams, name string, t *x509.Certificate) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	t.NotBefore = i.now.Add(-time.Minute)
	if t.NotAfter.IsZero() {
		t.NotAfter = i.expire
	}
	t.KeyUsage |= x509.KeyUsageDigitalSignature
	parent := i.cert
	if parent == nil {
		parent = t
	}
	if i.key == nil {
		i.key = key
	}
	der, err := i.sign(t, parent, &key.PublicKey)
	if err != nil {
		return err
	}
	if i.cert == nil {
		if i.cert, err = x509.ParseCertificate(der); err != nil {
			return err
		}
	}
	keyDER, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return err
	}
	certPath, keyPath := filepath.Join(i.dir, name+".crt"), filepath.Join(i.dir, name+".key")
	if err := writePEM(keyPath, "EC PRIVATE KEY", keyDER, 0o600); err != nil {
		return err
	}
	if err := writePEM(certPath, "CERTIFICATE", der, 0o644); err != nil {
		return err
	}
	s.sayf("%s and %s\n", certPath, keyPath)
	return nil
}

// sign returns a certificate signed by the authority.
func (i *issuer) sign(t, parent *x509.Certificate, key *ecdsa.PublicKey) ([]byte, error) {
	var err error
	if t.SerialNumber, err = rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120)); err != nil {
		return nil, err
	}
	return x509.CreateCertificate(rand.Reader, t, parent, key, i.key)
}

func writePEM(path, kind string, data []byte, mode fs.FileMode) error {
	return os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: data}), mode)
}
