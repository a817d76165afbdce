package node

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/network"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// openPeers opens the peer port, except on a single node.
func (n *Node) openPeers(ctx context.Context, h *host.Host) (peer.Peers, error) {
	is, err := cluster.ReadMembership(h)
	if err != nil {
		return nil, err
	}
	n.wasMember = is.Known && !is.SingleNode
	n.clustered = n.config.Cluster.Clustered() || n.wasMember
	if !n.clustered {
		return peer.NoPeers{}, nil
	}
	// config.Load checks the peer settings only if bootstrap or join is set. A cluster member may
	// restart with neither, so check them here too.
	if wrong := n.config.CheckPeering(config.Resolver(ctx)); len(wrong) > 0 {
		return nil, wrong
	}
	if err := n.checkJoins(); err != nil {
		return nil, err
	}
	if err := n.openMesh(h); err != nil {
		return nil, err
	}
	return n.mesh, nil
}

// openMesh opens the peer port.
func (n *Node) openMesh(h *host.Host) error {
	c := &n.config.Cluster
	if err := checkFree("serve other nodes", "peer_addr", c.PeerAddr); err != nil {
		return err
	}
	certificates, authorities, err := peerTLS(c)
	if err != nil {
		return err
	}
	if c.TLSCertFile != "" && c.TLSCAFile == "" {
		n.log.Warn("other nodes need no certificate to connect: set peer_tls_ca_file once all " +
			"nodes have one")
	}
	level, err := n.levelForPeers(h)
	if err != nil {
		return err
	}
	secret, extra, err := clusterSecrets(n.log, n.config, n.wasMember)
	if err != nil {
		return err
	}
	n.secrets.notePeers(secret, extra, certificates, authorities)
	n.mesh, err = mesh.Open(mesh.Options{
		Network: network.TCP{}, Random: func(b []byte) { rand.Read(b) }, Clock: n.clock,
		Logger: n.log, Listen: c.PeerAddr, Address: c.AdvertisePeer, Incarnation: h.Incarnation(),
		LevelMin: shard.ServedLevel, LevelMax: shard.Level(), Level: level,
		Secret: secret, ExtraSecret: extra, Certificates: certificates,
	})
	if err != nil {
		return fmt.Errorf("serve other nodes: %w", err)
	}
	return nil
}

// clusterSecrets reads the cluster secret and, during a rotation, the second secret. Only a
// bootstrapping node generates a missing secret. If peers must have certificates, a secret is used
// only if its file is configured.
func clusterSecrets(
	log *slog.Logger, c *config.Config, known bool,
) (first, extra []byte, err error) {
	var text string
	switch {
	case c.Cluster.SecretFile == "" && c.Cluster.TLSCAFile != "":
		return nil, nil, nil
	case c.Cluster.SecretFile == "" && (known || len(c.Cluster.Join) > 0):
		text, err = secret.Cluster.ReadAll(secret.Cluster.In("", c.Node.DataDir))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil, errors.New("this node needs the cluster's secret: copy " +
				"cluster.secret from the data directory of the first node, and name the copy " +
				"with --cluster-secret-file")
		}
	default:
		text, err = secret.Cluster.Open(log, c.Cluster.SecretFile, c.Node.DataDir)
	}
	one, two, _ := strings.Cut(text, "\n")
	first, _ = hex.DecodeString(one) // the digits were validated
	extra, _ = hex.DecodeString(two)
	return first, extra, err
}
