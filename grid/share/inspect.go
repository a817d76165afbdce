package share

import (
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// JSON returns an object with the parts that a user has.
func (p *Parts) JSON(id grid.ID) []byte {
	b := []byte("{")
	if u := p.users[id.String()]; u != nil {
		for _, m := range p.appendMembers(nil, u.view) {
			b = m.value.appendJSON(appendJSONKey(b, m.key), p.writer.scale)
		}
	}
	return append(b, '}')
}

// JSON returns the value that a function writes, by the rules of parts. Errors start with the name.
func JSON(name string, spend func(steps int), write func(*Writer)) ([]byte, error) {
	w := Writer{scale: 1, name: name, end: PlayerBytesMax, spend: spend}
	write(&w)
	if w.err != nil {
		return nil, w.err
	}
	return value(w.out).appendJSON(nil, w.scale), nil
}

// PartInfo describes a part in the latest tick.
type PartInfo struct {
	Name     string   `json:"name"`
	Everyone bool     `json:"everyone"`
	Players  int      `json:"players"` // how many see it
	Users    []string `json:"users"`   // the IDs of the first 20, unless everyone sees it
	Bytes    int      `json:"bytes"`   // its encoded size
	Patch    int      `json:"patch"`   // the bytes of its binary patch, or 0 if none was sent
}

// Describe returns at most the first n parts, and the number of all.
func (h *Hub) Describe(n int) (all []PartInfo, total int) {
	p, patches := &h.Parts, map[*byte]int{}
	for pair, patch := range h.differ.parts {
		patches[pair[1]] = max(patches[pair[1]], len(patch))
	}
	for _, x := range p.parts[:min(n, len(p.parts))] {
		all = append(all, PartInfo{Name: x.name, Everyone: x.everyone, Bytes: x.to - x.from,
			Patch: patches[&p.values[x.from]]})
	}
	for _, id := range slices.Sorted(maps.Keys(p.users)) {
		for at := p.users[id].view; at != 0; at = p.views[at].parent {
			if i := p.views[at].part; i < n {
				if all[i].Players++; !all[i].Everyone && len(all[i].Users) < 20 {
					all[i].Users = append(all[i].Users, id)
				}
			}
		}
	}
	return all, len(p.parts)
}
