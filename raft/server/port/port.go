// Package port reserves local ports for servers that start later or restart.
//
// Finding a port by listening on port 0 and closing it is racy: another listener or an outgoing connection can take it
// first.
package port

import "fmt"

// Reserve reserves a loopback address, "127.0.0.1:<port>", until the idempotent release function is called. The kernel
// does not assign the port automatically, but net.Listen can bind it explicitly. Outside Linux, the port is only known
// to have been free, and is unique within this process.
func Reserve() (address string, release func(), err error) {
	address, release, err = reserve()
	if err != nil {
		return "", nil, fmt.Errorf("cannot reserve a loopback port: %w", err)
	}
	return address, release, nil
}
