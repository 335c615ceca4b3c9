package server

import (
	"math"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverclient/tlsclient"
)

// tlsHost returns the node's main host with the TLS settings of the server file. Certificates are verified at the
// simulation's time, so a fault of the node's clock does not lock the client out.
func (n *node) tlsHost() serverclient.TLSHost {
	spec := &n.server.Client.TLS
	return serverclient.TLSHost{Host: clientHost{n.Kernel}, Config: func() tlsclient.Config {
		return tlsclient.Config{
			Roots: spec.Roots, Certificate: spec.Certificate, ServerName: spec.ServerName.Text,
			Now: n.server.StartDate().Add(n.Env.World().Now()), Seed: n.Env.Draw("tls client", math.MaxUint64),
		}
	}}
}

// grpcHost returns the host for connections to a gRPC address of the client.
func (n *node) grpcHost() serverclient.Host {
	if !n.server.Client.TLS.Enabled() {
		return n.transport.Host
	}
	host := n.tlsHost()
	host.Protocol = "h2"
	return host
}

// natsHost returns the host for connections to client.nats.
func (n *node) natsHost() serverclient.Host {
	if !n.server.Client.TLS.Enabled() {
		return n.transport.Host
	}
	host := n.tlsHost()
	host.Greeted = true
	return host
}
