package node

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/purchase"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// secrets holds the keys and tokens that a node has loaded. Only the atomic fields are safe for
// concurrent use. The others belong to the goroutine that starts or reloads the node.
type secrets struct {
	serverKeys, adminTokens string // one per line
	tokenKeys               credential.Keys
	studio                  *credential.BackendJWT // verifies external JWTs; may be nil

	// These values are kept only to detect changes on reload and mismatches between nodes.
	jwtKeys, eventKeys, clusterKeys, peerCAs, peerCert []string

	peerTLS *mesh.Certificates // nil without peer_tls_cert_file
	files   fileWatch

	stores       purchase.Settings
	smtpPassword string
	social       map[string][]string // the login providers' secrets, by configuration key

	nakamaKeys atomic.Pointer[credential.NakamaKeys]
	published  atomic.Pointer[cluster.Secrets] // nil until the node serves clients
	expiry     atomic.Pointer[[]certificate]   // likewise
	stale      atomic.Bool                     // the last reload kept an old value
}

// readSecrets reads the secrets that are needed before the data directory is opened.
func (n *Node) readSecrets() (err error) {
	c, s := n.config, &n.secrets
	secret.WarnWorldReadable(n.log, c)
	s.files.addNew(c)
	if s.studio, s.jwtKeys, err = loadJWTVerifier(&c.Tokens); err != nil {
		return err
	}
	if n.clientTLS, err = openClientTLS(&c.Clients); err != nil {
		return err
	}
	if err := n.loadNakamaKeys(c); err != nil {
		return err
	}
	if err := n.readSharedKeys(); err != nil {
		return err
	}
	if err := n.openSocial(); err != nil {
		return err
	}
	return n.readAdmin()
}

// readAdmin reads or generates this node's admin token.
func (n *Node) readAdmin() (err error) {
	c := n.config
	if c.HTTP.Addr != "" {
		n.secrets.adminTokens, err = secret.Admin.Open(n.log, c.HTTP.AdminTokenFile, c.Node.DataDir)
	}
	return err
}

func serverKeyFile(c *config.Config) string {
	return secret.Server.In(c.Node.ServerKeyFile, c.Node.DataDir)
}

func (s *secrets) notePeers(first, extra []byte, t *mesh.Certificates, authorities []string) {
	s.clusterKeys, s.peerCAs = nonEmpty(first, extra), authorities
	if t != nil {
		s.peerCert, s.peerTLS = nonEmpty(t.Own.Certificate...), t
	}
}

func nonEmpty(values ...[]byte) (all []string) {
	for _, v := range values {
		if len(v) > 0 {
			all = append(all, string(v))
		}
	}
	return all
}

// fingerprints returns short hashes of the node's secrets, by configuration key. Each hash is the
// first 32 bits of an HMAC that uses the secret as its key and includes the cluster's id. A hash
// therefore reveals neither the secret nor whether another cluster uses the same secret.
func (n *Node) fingerprints(c *config.Config) map[string][]string {
	s, id := &n.secrets, n.core.Topology.Topology().Cluster
	all := map[string][]string{}
	byKey := map[string][]string{
		"server_key_file":  strings.Fields(s.serverKeys),
		"admin_token_file": strings.Fields(s.adminTokens),
		"token_keys_file":  s.tokenKeys.Lines(),
		"api_key":          strings.Fields(apiKeys(c)),
		"http_key":         c.Clients.HTTPKeys,

		"iap_apple_shared_secret_file":     nonEmpty([]byte(s.stores.AppleSecret)),
		"iap_google_credentials_file":      nonEmpty([]byte(s.stores.Google.Secret)),
		"iap_huawei_client_secret_file":    nonEmpty([]byte(s.stores.HuaweiSecret)),
		"iap_facebook_instant_secret_file": s.stores.FacebookSecrets,
		"smtp_password_file":               nonEmpty([]byte(s.smtpPassword)),

		"jwt_key_file":        s.jwtKeys,
		"events_secret_file":  s.eventKeys,
		"cluster_secret_file": s.clusterKeys,
		"peer_tls_ca_file":    s.peerCAs,
		"peer_tls_cert_file":  s.peerCert,

		"nakama_session_key_file": nonEmpty(s.nakamaKeys.Load().Session),
		"nakama_refresh_key_file": nonEmpty(s.nakamaKeys.Load().Refresh),
	}
	maps.Copy(byKey, s.social)
	for name, values := range byKey {
		for _, value := range values {
			mac := hmac.New(sha256.New, []byte(value))
			mac.Write([]byte("fingerprint " + name + " " + id.String()))
			all[name] = append(all[name], hex.EncodeToString(mac.Sum(nil)[:4]))
		}
	}
	return all
}

// publishSecrets makes this node's shared keys and the fingerprints of its secrets available to
// other nodes, so that mismatched secrets can be detected.
func (n *Node) publishSecrets(c *config.Config) {
	all := n.fingerprints(c)
	delete(all, "peer_tls_cert_file")
	if c.HTTP.AdminTokenFile == "" { // generated admin tokens always differ between nodes
		delete(all, "admin_token_file")
	}
	n.secrets.published.Store(&cluster.Secrets{Shared: n.secrets.shared(), Fingerprints: all})
	n.secrets.files.addNew(c) // the keys that the node generated or copied while starting
	n.noteExpiry()
}
