package mesh

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// ErrRefused means "connection refused". Network.Dial wraps it when the host is reachable but
// nothing listens on the port.
var ErrRefused = errors.New("nothing is listening at the address")

// Network abstracts listening and dialing. It must be safe for concurrent use.
type Network interface {
	// Listen opens a listener on host:port. Port 0 selects a free port.
	Listen(address string) (net.Listener, error)
	// Dial connects to an address. Cancelling ctx aborts the attempt.
	Dial(ctx context.Context, address string) (net.Conn, error)
}

// Options configures a Mesh. Network, Random, Clock and Logger are required, and so is Secret or
// Certificates.Authorities.
type Options struct {
	Network Network
	// Random fills a buffer with cryptographically secure random bytes. It must be safe for
	// concurrent use.
	Random func([]byte)
	Clock  clock.Clock
	Logger *slog.Logger

	// Listen is the listen address. If it is empty, the mesh only makes outgoing connections.
	Listen string
	// Address is the address advertised to peers. It defaults to the listen address.
	Address string
	// Number identifies this node, and Cluster and Generation identify its cluster. All three are
	// zero until the node has joined; see SetSelf.
	Number     uint32
	Cluster    grid.ID
	Generation uint32
	// Incarnation counts the starts of this node.
	Incarnation uint64
	// LevelMax is the highest feature level that this node knows. It refuses nodes that do not know
	// LevelMin.
	LevelMin, LevelMax uint64
	// Level returns the cluster's feature level, or 0 while this node does not know it. Below
	// EncryptedLevel, nodes of 0.7.0 may connect in plain text. If Level is nil, they never may.
	Level func() uint64

	// Secret is the shared secret with which nodes authenticate each other. It must have at least
	// SecretBytesMin bytes, but may be empty if peers must have certificates.
	Secret []byte
	// ExtraSecret is a second secret that incoming connections may use while the secret is being
	// rotated.
	ExtraSecret []byte
	// Certificates is optional. Connections are encrypted with or without it.
	Certificates *Certificates

	// QueueBytesMax limits the send queue of each connection. The default is 32 MiB.
	QueueBytesMax int
}

// Resource limits and timeouts.
const (
	// SecretBytesMin is the minimum length of a cluster secret.
	SecretBytesMin = 16
	// AddressBytesMax is the maximum length of a node's advertised address.
	AddressBytesMax = 255

	queueBytesDefault = 32 << 20
	callsMax          = 1 << 16 // pending calls per connection and direction
	handshakesMax     = 256     // concurrent incoming handshakes
	asksMax           = 64      // concurrent incoming one-off calls (Ask)
	askBytesMax       = 1 << 20 // size of a one-off call's request or reply

	handshakeMax   = 3 * time.Second  // timeout of a handshake
	dialMax        = 2 * time.Second  // timeout of a dial
	probeMax       = time.Second      // dial timeout when probing whether a peer has exited
	askMax         = 15 * time.Second // timeout of a one-off call (Ask)
	keepaliveEvery = 500 * time.Millisecond
	pingAfter      = time.Second      // ping a peer that has been silent for this long
	measureEvery   = 5 * time.Second  // maximum interval between clock comparisons
	bulkIdleMax    = 30 * time.Second // idle timeout of the snapshot connection

	pauseMin = 50 * time.Millisecond // initial backoff between dials
	pauseMax = 2 * time.Second
	steady   = time.Second // a connection that lasts this long resets the dial backoff
	// probes is how many extra dials are made to find out whether a peer has exited. An exiting
	// process may briefly keep accepting connections.
	probes = 3
)

func (o *Options) validate() error {
	switch {
	case o.Network == nil || o.Random == nil || o.Clock == nil || o.Logger == nil:
		return errors.New("mesh: Network, Random, Clock and Logger must be given")
	case !o.Certificates.required() && len(o.Secret) < SecretBytesMin:
		return fmt.Errorf("mesh: the cluster secret has %d bytes, at least %d are needed: "+
			"make one with `head -c 32 /dev/urandom | base64` and give it to all nodes",
			len(o.Secret), SecretBytesMin)
	case len(o.Secret) > 0 && len(o.Secret) < SecretBytesMin:
		return fmt.Errorf("mesh: the cluster secret has %d bytes, at least %d are needed",
			len(o.Secret), SecretBytesMin)
	case len(o.ExtraSecret) > 0 && len(o.ExtraSecret) < SecretBytesMin:
		return fmt.Errorf("mesh: the second cluster secret has %d bytes, at least %d are needed",
			len(o.ExtraSecret), SecretBytesMin)
	case len(o.Address) > AddressBytesMax:
		return fmt.Errorf("mesh: the advertised address has %d bytes, at most %d are allowed",
			len(o.Address), AddressBytesMax)
	case o.Number > numberMax || o.Incarnation > incarnationMax:
		return fmt.Errorf("mesh: node %d, incarnation %d: at most %d and %d are allowed",
			o.Number, o.Incarnation, numberMax, incarnationMax)
	case o.LevelMin > o.LevelMax:
		return fmt.Errorf("mesh: the lowest feature level, %d, is above the highest, %d",
			o.LevelMin, o.LevelMax)
	case o.Certificates != nil && len(o.Certificates.Own.Certificate) == 0:
		return errors.New("mesh: Certificates.Own must be given")
	case o.QueueBytesMax < 0:
		return fmt.Errorf("mesh: QueueBytesMax is %d but must not be negative", o.QueueBytesMax)
	}
	o.QueueBytesMax = cmp.Or(o.QueueBytesMax, queueBytesDefault)
	return nil
}
