package peer

// A Reason explains why a connection between nodes was refused. The numbers go over the
// wire.
type Reason uint16

// Reasons for refusing a connection.
const (
	BadSecret      Reason = 1  // the nodes have different cluster secrets
	BadCluster     Reason = 2  // the nodes belong to different clusters
	BadClock       Reason = 3  // the clocks are more than 500 ms apart
	BadVersion     Reason = 4  // the nodes have no protocol version in common
	BadLevel       Reason = 5  // one node's release is too old for the other
	UnknownNode    Reason = 6  // the node's number is not in the topology
	StaleNode      Reason = 7  // a newer incarnation of the node has already connected
	DuplicateNode  Reason = 8  // two processes claim to be the same node
	WrongNode      Reason = 9  // a different node answered at the dialled address
	NotJoined      Reason = 10 // the dialled node has not joined a cluster yet
	Itself         Reason = 11 // a node has dialled itself
	Crossed        Reason = 12 // both nodes dialled at once, and the other connection is kept
	TooMany        Reason = 13 // too many nodes ask to join at once
	LeftBehind     Reason = 14 // the cluster was recovered by force without the refused node
	NotReady       Reason = 15 // the dialled node has just started and has no list of nodes yet
	BadCertificate Reason = 16 // a TLS certificate is missing or not trusted
	NoNode         Reason = 17 // the process at the address is not a node
	// ReasonsEnd is one more than the highest Reason.
	ReasonsEnd Reason = 18
)

// Refusal is the error returned when either node rejects a connection between them.
type Refusal struct {
	Reason Reason
	Text   string // explanation and remedy
	// ByPeer is true if the peer refused, and false if this node did.
	ByPeer bool
}

// Error explains why the connection was refused.
func (r *Refusal) Error() string {
	if r.ByPeer {
		return "the other node refused: " + r.Text
	}
	return r.Text
}

// Unwrap returns ErrUnreachable.
func (r *Refusal) Unwrap() error { return ErrUnreachable }

// Final reports whether reconnecting is pointless until a node's configuration or data directory
// changes.
func (r *Refusal) Final() bool {
	switch r.Reason {
	case BadSecret, BadCluster, BadVersion, BadLevel, BadCertificate:
		return true
	}
	return r.Permanent()
}

// Permanent reports whether the peer refused because this node's data directory is outdated. In
// that case no peer will ever accept this incarnation.
func (r *Refusal) Permanent() bool {
	return r.ByPeer &&
		(r.Reason == StaleNode || r.Reason == DuplicateNode || r.Reason == LeftBehind)
}

// Refusals is implemented by Peers that can refuse a connection.
type Refusals interface {
	// Refusal returns why the last attempt to connect with a node was refused, or nil.
	Refusal(node uint32) *Refusal
}
