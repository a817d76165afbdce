package config

import (
	"errors"
	"fmt"
	"net"
	neturl "net/url"
	"time"

	"github.com/thronggrid/throng/shard/meta"
)

// The range and default of dead_after. A timeout shorter than a few heartbeats would treat every
// pause as a failure. A timeout over ten minutes is pointless, because an operator would react
// first.
const (
	deadAfterMin     = 3 * time.Second
	deadAfterMax     = 10 * time.Minute
	deadAfterDefault = 15 * time.Second
)

// Cluster configures cluster membership and the peer port.
type Cluster struct {
	Bootstrap       bool
	Join            []string
	PeerAddr        string
	AdvertisePeer   string
	AdvertiseClient string
	PublicURL       string
	Zone            string
	SecretFile      string
	TLSCertFile     string
	TLSKeyFile      string
	TLSCAFile       string
	DeadAfter       time.Duration
	Replicas        int
}

func (k *Cluster) keys() []Key {
	return []Key{{
		Name: "bootstrap",
		Doc: "whether this node, new or previously a single node, starts a cluster that others " +
			"can join. With join, only the node that advertises its first address does, and a " +
			"new one only if all the others are new too. A new node with neither key runs as a " +
			"single node",
		value: &yesNo{at: &k.Bootstrap},
	}, {
		Name: "join",
		Doc: "peer `addresses` of some nodes of the cluster to join; an existing member uses " +
			"them to find nodes that have moved",
		value: &list{at: &k.Join, plain: plainAddr, check: checkDialAddr},
	}, {
		Name:  "peer_addr",
		Doc:   "`address` to listen on for other nodes; unused on a single node",
		value: &text{at: &k.PeerAddr, def: "127.0.0.1:7402", plain: plainAddr, check: checkAddr},
	}, {
		Name: "advertise_peer_addr",
		Doc: "`address` that other nodes use to reach this node (default peer_addr, which must " +
			"then include a host)",
		value: &text{at: &k.AdvertisePeer, plain: plainAddr, check: optional(checkDialAddr)},
	}, {
		Name:  "advertise_client_addr",
		Doc:   "client `address` of this node to show to operators and tools (default client_addr)",
		value: &text{at: &k.AdvertiseClient, plain: plainAddr, check: optional(checkDialAddr)},
	}, {
		Name: "public_url",
		Doc: "WebSocket `URL` at which players reach this node and no other, such as " +
			"wss://game.example/node-2; if all nodes have one, Throng's SDKs move to the node of " +
			"their match",
		value: &text{at: &k.PublicURL, check: optional(checkPublicURL)},
	}, {
		Name: "zone",
		Doc: "`name` of this node's failure domain, such as a rack or data centre; replicas are " +
			"spread across zones",
		value: &text{at: &k.Zone, check: checkZone},
	}, {
		Name: "cluster_secret_file",
		Doc: "`file` with the secret that protects the traffic between nodes (default " +
			"<data_dir>/cluster.secret, generated on bootstrap; none if peer_tls_ca_file is set)",
		Secret: true,
		value:  file(&k.SecretFile),
	}, {
		Name: "peer_tls_cert_file",
		Doc: "PEM `file` with this node's certificate from your own CA; traffic between nodes " +
			"is encrypted without it too",
		value: file(&k.TLSCertFile),
	}, {
		Name:   "peer_tls_key_file",
		Doc:    "`file` with the private key for peer_tls_cert_file",
		Secret: true,
		value:  file(&k.TLSKeyFile),
	}, {
		Name: "peer_tls_ca_file",
		Doc: "`file` with CA certificates; other nodes must then have a certificate that one of " +
			"them has signed",
		value: file(&k.TLSCAFile),
	}, {
		Name: "dead_after",
		Doc: "`time` without contact after which the cluster declares this node dead; its " +
			"sessions can then be resumed elsewhere, and its replicas are rebuilt on other nodes",
		value: span(&k.DeadAfter, deadAfterDefault, deadAfterMin, deadAfterMax, ""),
	}, {
		Name: "replicas",
		Doc: "odd `number` of replicas per shard, fixed when the cluster is created; a cluster " +
			"with fewer nodes has fewer replicas",
		value: whole(&k.Replicas, meta.ReplicasDefault, 1, meta.ReplicasMax, ""),
	}}
}

// publicURLBytesMax limits public_url, which is sent to players.
const publicURLBytesMax = 512

func checkPublicURL(text string) error {
	u, err := neturl.Parse(text)
	isWebSocket := err == nil && (u.Scheme == "ws" || u.Scheme == "wss")
	switch {
	case !isWebSocket || isWildcard(u.Hostname()):
		return errors.New("want wss://host/path or ws://host:port, as players would dial it")
	case u.User != nil || u.Fragment != "":
		return errors.New("want a URL without a user, password or #fragment")
	case len(text) > publicURLBytesMax:
		return fmt.Errorf("want at most %d bytes", publicURLBytesMax)
	}
	return nil
}

func checkZone(name string) error {
	if len(name) > meta.ZoneBytesMax {
		return fmt.Errorf("want at most %d bytes", meta.ZoneBytesMax)
	}
	return nil
}

// check reports cluster settings that are invalid in combination.
func (k *Cluster) check(c *Config) (wrong Mistakes) {
	if k.Replicas%2 == 0 {
		wrong = append(wrong, c.mistake("replicas", " %d: want an odd number, because one extra "+
			"replica tolerates no extra failure", k.Replicas))
	}
	if k.Clustered() {
		wrong = append(wrong, k.checkAdvertised(c)...)
	}
	if k.Bootstrap && len(k.Join) == 1 {
		// With nobody to ask, that node would create a second cluster after losing its disk.
		wrong = append(wrong, c.mistake("join", " has only one address: with bootstrap, list all "+
			"nodes, so that the first can ask the others whether they have a cluster"))
	}
	hasCert := k.TLSCertFile != ""
	if (k.TLSKeyFile != "") != hasCert {
		wrong = append(wrong, c.mistake("peer_tls_cert_file",
			" and peer_tls_key_file must be set together"))
	} else if k.TLSCAFile != "" && !hasCert {
		wrong = append(wrong, c.mistake("peer_tls_ca_file",
			" needs peer_tls_cert_file and peer_tls_key_file"))
	}
	return wrong
}

// checkAdvertised verifies that the node has an address that it can advertise to its peers.
func (k *Cluster) checkAdvertised(c *Config) Mistakes {
	host, _, _ := net.SplitHostPort(k.PeerAddr) // already validated
	if k.AdvertisePeer != "" || !isWildcard(host) {
		return nil
	}
	return Mistakes{c.mistake("peer_addr",
		" %q is not an address that other nodes can connect to: set %s", k.PeerAddr,
		c.origins["peer_addr"].spell("advertise_peer_addr"))}
}

// Clustered reports whether bootstrap or join is set.
func (k *Cluster) Clustered() bool { return k.Bootstrap || len(k.Join) > 0 }
