package account

import (
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid/pack"
)

// runRows is the average length of a run: a group of consecutive rows that share a version.
const runRows = 64

// runs divides a table into runs of consecutive rows and gives each a version, so that a checkpoint
// encodes only the runs that have changed. The keys alone decide where a run starts, so all
// replicas divide a table in the same way.
type runs struct {
	owner    *pack.Identity
	latest   uint64                    // the highest version assigned
	first    uint64                    // version of the rows before the first key in versions
	versions btree.Map[string, uint64] // each run's version, by the key of its first row
}

func startsRun(key string) bool { return xxhash.Sum64String(key)%runRows == 0 }

// changed records that a row was stored or deleted.
func (r *runs) changed(key string, stored bool) {
	starts := startsRun(key)
	if starts {
		r.versions.Delete(key) // the preceding run may gain or lose rows
	}
	start := ""
	r.versions.Descend(key, func(k string, _ uint64) bool {
		start = k
		return false
	})
	if r.latest++; start == "" {
		r.first = r.latest
	} else {
		r.versions.Set(start, r.latest)
	}
	if starts && stored {
		r.begin(key)
	}
}

// begin starts a new run of rows at key, with a new version.
func (r *runs) begin(key string) {
	r.latest++
	r.versions.Set(strings.Clone(key), r.latest)
}

func (r *runs) clone() runs {
	if r.owner == nil {
		r.owner = new(pack.Identity)
	}
	return runs{r.owner, r.latest, r.first, *r.versions.Copy()}
}

// each calls visit with each run's version and key range [from, to), in key order. The last run's
// upper bound is "".
func (r *runs) each(visit func(v pack.Version, from, to string)) {
	from, v := "", pack.Version{Owner: r.owner, Number: r.first}
	r.versions.Scan(func(to string, next uint64) bool {
		visit(v, from, to)
		from, v.Number = to, next
		return true
	})
	visit(v, from, "")
}
