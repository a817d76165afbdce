package cluster

import (
	"bytes"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/meta"
)

// Secrets describes the secrets that a node uses.
type Secrets struct {
	// Shared holds the keys that a joining node adopts if it has no keys configured.
	Shared meta.Keys
	// Fingerprints maps each secret's name to fingerprints of its values, which show whether two
	// nodes have the same secrets.
	Fingerprints map[string][]string
}

func (n *Node) secrets() *Secrets {
	if n.options.Secrets != nil {
		if s := n.options.Secrets(); s != nil {
			return s
		}
	}
	return new(Secrets)
}

// updateKeys returns the command that stores the meta leader's keys in the topology, or nil if
// there is nothing to change.
func (n *Node) updateKeys(t *meta.Topology) meta.Command {
	var keys meta.Keys
	switch {
	case n.self.alone:
	case len(t.Keys.Server) == 0:
		keys = n.options.Keys
	default:
		keys = n.secrets().Shared
	}
	if len(keys.Server) == 0 || bytes.Equal(keys.Server, t.Keys.Server) &&
		slices.EqualFunc(keys.Tokens, t.Keys.Tokens, bytes.Equal) {
		return nil
	}
	return &meta.SetKeys{Tokens: keys.Tokens, Server: keys.Server, Version: t.Keys.Set}
}

// appendFingerprints encodes one array per secret, which holds the secret's name followed by the
// fingerprints of its values.
func appendFingerprints(b []byte, all map[string][]string) []byte {
	b = pack.AppendArray(b, len(all))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		b = pack.AppendString(pack.AppendArray(b, 1+len(all[name])), name)
		for _, fingerprint := range all[name] {
			b = pack.AppendString(b, fingerprint)
		}
	}
	return b
}

func readFingerprints(in *pack.Cursor) map[string][]string {
	all := map[string][]string{}
	for range in.Array() {
		count := in.Fields(1)
		name := string(in.String())
		for range count {
			all[name] = append(all[name], string(in.String()))
		}
	}
	return all
}
