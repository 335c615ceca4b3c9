package serverfile

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"strings"

	"raftsim/internal/model/script"
	"raftsim/internal/util/textfile"
)

// TLS configures the connections to https URLs, and to the addresses under client. Paths are relative to the file.
type TLS struct {
	script.Position
	CA         Text `key:"ca" doc:"PEM file that verifies the server's certificate. Default: any is accepted."`
	Cert       Text `key:"cert" doc:"PEM file with the client's certificate."`
	Key        Text `key:"key" doc:"PEM file with its private key."`
	ServerName Text `key:"server_name" doc:"Name to send to the server, and to verify with ca."`

	// Roots and Certificate hold the contents of the files, or are nil.
	Roots       *x509.CertPool
	Certificate *tls.Certificate
	// Public holds the text of ca and cert.
	Public []byte
}

// Enabled reports whether the file has the key.
func (t *TLS) Enabled() bool { return t.Line > 0 }

func (v validator) tls(t *TLS) {
	if strings.Contains(t.CA.Text+t.Cert.Text+t.Key.Text, "-----BEGIN") { // a position would quote the line
		v.errorf(script.Position{}, "client.tls (line %d) takes the paths of PEM files, not their contents", t.Line)
		return
	}
	v.besidePaths(&t.CA, &t.Cert, &t.Key)
	v.templates(peerVars, Template{t.ServerName.Position, t.ServerName.Text})
	if ca := v.readPEM(t.CA); ca != nil {
		t.Roots, t.Public = x509.NewCertPool(), ca
		if !t.Roots.AppendCertsFromPEM(ca) {
			v.errorf(t.CA.Position, "%s holds no certificate in PEM format", t.CA.Text)
		}
	}
	if (t.Cert.Line == 0) != (t.Key.Line == 0) {
		v.errorf(t.Position, "tls needs both cert and key, or neither")
		return
	}
	cert, key := v.readPEM(t.Cert), v.readPEM(t.Key)
	if cert == nil || key == nil {
		return
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		v.errorf(t.Cert.Position, "%s and %s are no certificate and its unencrypted key (RSA, ECDSA or Ed25519): %v",
			t.Cert.Text, t.Key.Text, err)
	}
	t.Certificate, t.Public = &pair, append(t.Public, cert...)
}

// readPEM returns nil if the key is absent, or after reporting an error.
func (v validator) readPEM(path Text) []byte {
	if path.Line == 0 {
		return nil
	}
	data, err := v.readBeside(path.Text)
	if err != nil {
		v.errorf(path.Position, "%v", err)
	}
	if data == nil {
		return nil
	}
	// Each file of a chain may have brought its own mark.
	return append([]byte{}, bytes.ReplaceAll(textfile.Decode(data), []byte("\ufeff"), nil)...)
}
