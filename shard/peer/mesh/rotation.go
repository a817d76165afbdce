package mesh

import (
	"crypto/hmac"
	"errors"
	"slices"
)

// A connection stays open only while its peer has proved a secret that this node accepts. A
// rotation outlasts the secret of the handshake, and reconnecting would lose calls. Each node
// therefore sends proofs of all its secrets whenever they change, in a frameSecrets. By the time
// that the old secret is removed, the peer has proved the new one.

// secretsMax is the number of cluster secrets that a node can have.
const secretsMax = 2

var errSecretRemoved = errors.New("the node has proved none of the present cluster secrets")

// followCredentials applies a change of the mesh's credentials to the link's connection. A
// connection that is not being read yet gets that from readAll.
func (l *link) followCredentials() {
	l.mu.Lock()
	c := l.mu.live
	l.mu.Unlock()
	if c != nil {
		c.followCredentials()
	}
}

// followCredentials closes the connection if its secret was removed, and otherwise proves this
// node's secrets to the peer.
func (c *conn) followCredentials() {
	if err := c.proveSecrets(); err != nil {
		c.shut(err)
	}
}

func (c *conn) proveSecrets() error {
	g := c.handshake
	c.mu.Lock()
	defer c.mu.Unlock()
	// Loading the credentials under the lock ensures that the last frame has the newest ones.
	now := c.link.mesh.credentials.Load()
	if c.mu.end != nil {
		return nil
	}
	isHandshakeEnough := now == g.credentials && len(now.secrets) == 1
	if isHandshakeEnough {
		return nil
	}
	isAccepted := slices.ContainsFunc(now.secrets, func(secret []byte) bool {
		return hmac.Equal(secret, g.secret)
	})
	var ours []byte
	if g.them.versionMax >= versionTLS { // an older node would reject the frame
		keys, err := now.sessionKeys(g.session())
		if err != nil {
			return err
		}
		ourRole, theirRole := g.roles()
		for _, key := range keys {
			ours = append(ours, secretProof(key, ourRole)...)
			for theirs := range slices.Chunk(c.mu.proofs, proofBytes) {
				isAccepted = isAccepted || hmac.Equal(theirs, secretProof(key, theirRole))
			}
		}
	}
	if !isAccepted {
		return errSecretRemoved
	}
	if ours != nil {
		c.add(head{frameType: frameSecrets}, ours)
	}
	return nil
}

// keepProofs stores the body of a frameSecrets. It may prove a secret that this node gets later.
func (c *conn) keepProofs(body []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.proofs = slices.Clone(body)
}

// secretProof returns the proof of a session key. The role keeps a peer from sending our own proof
// back, and the missing hellos distinguish it from a handshake's proofs.
func secretProof(key []byte, sender role) []byte {
	return proof(key, sender, [2][]byte{}, []byte("secret"))
}
