package server

import (
	"math"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverclient/tlsclient"
	"raftsim/internal/hosts/serverfile"
)

// tlsHost returns the node's main host with the TLS settings of the server file. Certificates are verified at the
// simulation's time, so a fault of the node's clock does not lock the client out.
func (g *gateway) tlsHost() serverclient.TLSHost {
	spec := &g.node.file.Client.TLS
	name := (&serverfile.Template{Text: spec.ServerName.Text}).Expand(g.node.main.spec.Identity())
	return serverclient.TLSHost{Host: clientHost{g.node.machine.Kernel}, Config: func() tlsclient.Config {
		return tlsclient.Config{
			Roots: spec.Roots, Certificate: spec.Certificate, ServerName: name,
			Now: g.node.file.StartDate().Add(g.node.env.World().Now()), Seed: g.node.env.Draw("tls client", math.MaxUint64),
		}
	}}
}

// grpcHost returns the host for connections to a gRPC address of the client.
func (g *gateway) grpcHost() serverclient.Host {
	if !g.node.file.Client.TLS.Enabled() {
		return g.transport.Host
	}
	host := g.tlsHost()
	host.Protocol = "h2"
	return host
}

// natsHost returns the host for connections to client.nats.
func (g *gateway) natsHost() serverclient.Host {
	if !g.node.file.Client.TLS.Enabled() {
		return g.transport.Host
	}
	host := g.tlsHost()
	host.Greeted = true
	return host
}
