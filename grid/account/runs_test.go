package account

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

// runCache is a pack.SectionWriter that reuses every section that it has seen.
type runCache struct {
	seen    map[pack.Version][]byte
	out     []byte
	encoded int // number of rows that were encoded rather than reused
}

func (c *runCache) Value(b []byte) error {
	c.out, c.encoded = append(c.out, b...), c.encoded+1
	return nil
}

func (c *runCache) Section(v pack.Version, encode func()) {
	if b, found := c.seen[v]; found {
		c.out = append(c.out, b...)
		return
	}
	from := len(c.out)
	encode()
	c.seen[v] = slices.Clone(c.out[from:])
}

// An encoding that reuses unchanged runs of rows must equal a full encoding. Changing one row must re-encode only about
// one run.
func TestOnlyChangedRunsAreEncoded(t *testing.T) {
	const rows, steps = 3000, 600
	var x table
	var keys, starts []string
	for i := range rows {
		key := fmt.Sprintf("%05d", i)
		if keys = append(keys, key); startsRun(key) {
			starts = append(starts, key)
		}
		x.set(key, "value")
	}
	c, r := &runCache{seen: map[pack.Version][]byte{}}, rand.New(rand.NewPCG(1, 2))
	for step := range steps {
		from := [][]string{keys, starts}[step%2]
		x.set(from[r.IntN(len(from))], strings.Repeat("v", r.IntN(4))) // an empty value deletes
		var want []byte
		x.all(func(row string) bool {
			want = pack.AppendBytes(want, []byte(row))
			return true
		})
		c.out = c.out[:0]
		new(x.clone()).encode(pack.NewSectionEncoder(c))
		if !bytes.Equal(c.out, want) {
			t.Fatalf("step %d: a changed run was reused", step)
		}
	}
	if c.encoded > rows+steps*4*runRows {
		t.Errorf("%d changes encoded %d rows", steps, c.encoded)
	}
}
