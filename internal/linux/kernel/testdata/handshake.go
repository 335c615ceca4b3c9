// Begins a TLS handshake with itself, and prints the key log.
package main

import (
	"crypto/ed25519"
	"crypto/tls"
	"fmt"
	"net"
	"os"
)

func main() {
	a, b := net.Pipe()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	certificates := []tls.Certificate{{Certificate: [][]byte{{0}}, PrivateKey: key}}
	go tls.Server(a, &tls.Config{Certificates: certificates}).Handshake()
	// The certificate is rejected, but only after the first secrets exist.
	fmt.Println(tls.Client(b, &tls.Config{ServerName: "n1", KeyLogWriter: os.Stdout}).Handshake())
}
