package cluster

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"os"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// places returns the nodes' addresses and public URLs. The nodes listen only on loopback, so no
// other host would lead to them.
func (o *clusterOptions) places(stderr io.Writer) ([]process.Place, error) {
	places := process.Row(o.nodes, o.port)
	scheme, host := "ws", "127.0.0.1"
	if o.certFile != "" {
		certificate, err := readCertificate(o.certFile)
		if err != nil {
			return nil, fmt.Errorf("read tls_cert_file: %w", err)
		}
		scheme, host = "wss", loopbackName(certificate)
	}
	if host == "" {
		fmt.Fprintln(stderr, "players will not move to the node of their match, because "+
			"tls_cert_file covers neither 127.0.0.1 nor localhost")
		return places, nil
	}
	for i := range places {
		_, port, _ := net.SplitHostPort(places[i].Client) // Row's addresses are valid
		places[i].PublicURL = scheme + "://" + net.JoinHostPort(host, port)
	}
	return places, nil
}

// loopbackName returns a name of this machine that the certificate covers, or "". Its other names
// may belong to real servers, where players must not be sent.
func loopbackName(certificate *x509.Certificate) string {
	for _, name := range []string{"127.0.0.1", "localhost"} {
		if certificate.VerifyHostname(name) == nil {
			return name
		}
	}
	return ""
}

// readCertificate returns the first certificate in a PEM file, which may also hold the key.
func readCertificate(file string) (*x509.Certificate, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	text, err := spelling.Text(data)
	if err != nil {
		return nil, fmt.Errorf("%s is not PEM: %w", file, err)
	}
	for {
		var block *pem.Block
		block, text = pem.Decode(text)
		if block == nil {
			return nil, fmt.Errorf("%s has no certificate in PEM format", file)
		}
		if block.Type == "CERTIFICATE" {
			return x509.ParseCertificate(block.Bytes)
		}
	}
}
