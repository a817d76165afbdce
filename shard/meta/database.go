package meta

import "github.com/thronggrid/throng/grid/fault"

const (
	// DatabaseLevel is the feature level from which the topology names the database server.
	DatabaseLevel = 6
	// databaseBytesMax limits the text in a Database.
	databaseBytesMax = 4096
)

// Database names the database server that all nodes use. It mirrors dbhistory.Choice.
// As a command, it replaces a Database with a lower number.
//
//codec:generate kind=KindDatabase append=.Append decode=.decode
type Database struct {
	Number uint64
	Active bool
	Server string
	Host   string
	Name   string
	Moved  uint64
}

func (d *Database) check() error {
	if d.Number == 0 || len(d.Server)+len(d.Host)+len(d.Name) > databaseBytesMax {
		return fault.New(fault.InvalidArgument,
			"a database server needs a number, and names of at most %d bytes", databaseBytesMax)
	}
	return nil
}

func (d *Database) apply(t *Topology, _ int64) (uint32, bool, error) {
	switch {
	case t.Level < DatabaseLevel:
		return 0, false, refused("choosing a database server needs feature level %d", DatabaseLevel)
	case *d == t.Database:
		return 0, false, nil
	case d.Number <= t.Database.Number:
		return 0, false, refused("another node has chosen a database server in the meantime")
	}
	t.Database = *d
	return 0, true, nil
}
