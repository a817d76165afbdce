package record

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/grid/record"
)

// storeVersion is the version of this package's storage format. Every catalog entry starts with
// this byte.
const storeVersion = 1

// catalogHeadBytes is the header size of a table's catalog entry: version, checksum and table ID.
const catalogHeadBytes = disk.SealBytes + 4

// catalog is the list of the tables that a store has.
type catalog struct {
	found  bool // the catalog exists on disk
	tables map[string]catalogEntry
	last   uint32          // the highest table ID, or 0 if there are no tables
	builds map[uint32]bool // IDs of the tables with an unfinished index build
}

type catalogEntry struct {
	id     uint32
	schema []byte
}

// catalogKey returns the key of a table's catalog entry, or, if name is empty, of the header entry
// that holds the store's format version.
func catalogKey(name string) []byte { return append([]byte{catalogPrefix}, name...) }

// load reads the catalog. Its keys sort before all other keys in the store.
func (c *catalog) load(db *pebble.DB) error {
	c.tables, c.builds = map[string]catalogEntry{}, map[uint32]bool{}
	return disk.Scan(db, nil, nil, func(key, value []byte) error {
		switch {
		case key[0] == catalogPrefix || !c.found:
			return c.add(key, value)
		case key[0] == buildPrefix:
			return c.addBuild(key, value)
		case key[0] > buildPrefix:
			return disk.ErrStop
		}
		return nil
	})
}

// add validates and loads one stored catalog entry.
func (c *catalog) add(key, value []byte) error {
	name := string(key[1:])
	corrupt := func(reason string) error {
		return disk.Corrupt(fmt.Sprintf("the catalog of the record tables at %q", key), reason)
	}
	switch {
	case key[0] != catalogPrefix || (name == "") == c.found:
		return corrupt("the store's header entry is not first")
	case len(value) > 0 && value[0] > storeVersion:
		return fmt.Errorf("the record tables were written by a newer version of throng "+
			"(format %d, this one reads %d): start the newer version", value[0], storeVersion)
	case !disk.Sealed(key, value) || value[0] != storeVersion:
		return corrupt("its checksum does not match")
	}
	if name == "" {
		c.found = true
		return nil
	}
	id, described, ok := decodeCatalogEntry(value)
	if !ok {
		return corrupt("the table ID is missing")
	}
	c.tables[name] = catalogEntry{id, bytes.Clone(described)}
	c.last = max(c.last, id)
	return nil
}

// addBuild reads an index build's progress entry. The tables' catalog entries must be loaded first,
// so that an error can name the table.
func (c *catalog) addBuild(key, value []byte) error {
	id, _, ok := decodeBuild(key, value)
	if ok {
		c.builds[id] = true
		return nil
	}
	of := fmt.Sprintf("%q", key)
	for name, entry := range c.tables {
		if bytes.Equal(buildKey(entry.id), key) {
			of = name
		}
	}
	return disk.Corrupt("the index build progress of the table "+of,
		"its checksum does not match")
}

// complete returns the storage layouts of the tables, and adds missing catalog entries to the
// batch. New tables get their schema for feature level 1, so that older releases can open them.
func (c *catalog) complete(tables []*record.Table, b *pebble.Batch) (*shapes, error) {
	if !c.found {
		if err := b.Set(catalogKey(""), storeEntry(), nil); err != nil {
			return nil, fmt.Errorf("write the catalog: %w", err)
		}
	}
	all := &shapes{of: map[*record.Table]*shape{}, looks: map[string]*record.Table{}}
	for _, t := range tables {
		if err := t.Check(); err != nil {
			return nil, err
		}
		if all.looks[t.Name] != nil {
			return nil, fmt.Errorf("the table %q is named twice", t.Name)
		}
		entry, ok := c.tables[t.Name]
		if !ok {
			c.last++
			entry = catalogEntry{c.last, schema.Encode(t.At(t.VersionAt(1)))}
			if err := b.Set(catalogKey(t.Name), entry.encode(t.Name), nil); err != nil {
				return nil, fmt.Errorf("write the catalog: %w", err)
			}
		}
		version, err := schema.VersionOf(t, entry.schema)
		if errors.Is(err, schema.ErrDamaged) {
			return nil, disk.Corrupt("the catalog of the record tables", err.Error())
		}
		if err != nil {
			return nil, err
		}
		all.set(c.shape(t, entry.id, version))
	}
	return all, nil
}

// shape returns a table's storage layout, taking an unfinished index build into account.
func (c *catalog) shape(t *record.Table, id uint32, version int) *shape {
	s := newShape(t, id, version)
	if c.builds[id] && version > 1 {
		return s.building()
	}
	return s
}

// others adds the storage layouts of tables that exist on disk but were not listed in
// Options.Tables.
func (c *catalog) others(all *shapes) error {
	for name, entry := range c.tables {
		if all.looks[name] != nil {
			continue
		}
		t, err := schema.Decode(name, entry.schema)
		if err != nil {
			return disk.Corrupt("the catalog of the record tables", err.Error())
		}
		s := c.shape(t, entry.id, t.Latest())
		s.coarse = endsInNumber(t) // the catalog does not record which tables are bulk tables
		all.set(s)
	}
	return nil
}

func storeEntry() []byte { return sealed(catalogKey(""), nil) }

func (e catalogEntry) encode(name string) []byte {
	return sealed(catalogKey(name), append(binary.BigEndian.AppendUint32(nil, e.id), e.schema...))
}

// decodeCatalogEntry decodes a table's entry after its checksum has been verified.
func decodeCatalogEntry(value []byte) (id uint32, schema []byte, ok bool) {
	if len(value) < catalogHeadBytes {
		return 0, nil, false
	}
	id = binary.BigEndian.Uint32(value[disk.SealBytes:])
	return id, value[catalogHeadBytes:], id != 0
}
