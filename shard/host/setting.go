package host

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// The keys of the node's settings in the log's database.
const (
	keyIncarnation = "incarnation"
	// TableSetting is the setting that holds the slot table of a backup or a restored node.
	TableSetting = "slot-table"
	// DatabaseSetting is the key of a setting that exists if the node's record tables are in a
	// database. See Database.
	DatabaseSetting = "database"
	// RecordsSetting marks a backup that has its database's records. It holds a random ID.
	RecordsSetting = "database-records"
	// GoModuleSetting is "1" if the node last served with the game's Go module.
	GoModuleSetting = "go-module"
	// keyNoDatabase marks the backup of a node without a database. Old backups, written by commit
	// 7af55fc2, may have neither this setting nor DatabaseSetting.
	keyNoDatabase = "no-database"
	// keySetBack holds when the node was last rolled back to an earlier state, in µs.
	keySetBack = "set-back"
	// keyRollback holds the other fields of Rollback.
	keyRollback = "rollback"
	// keyGone is the setting that marks the original cluster's other nodes as dead after a restore.
	keyGone = "gone-nodes"
)

// RolledBackAt returns when the state was last rolled back by a restore or recovery, in Unix µs, or
// 0 if never. Writes acknowledged before then may be lost.
func (h *Host) RolledBackAt() (int64, error) {
	at, err := h.number(keySetBack)
	return int64(at), err
}

// Rollback is a return of the cluster to an earlier state. Times are in Unix µs.
type Rollback struct {
	At int64 `json:"-"` // when it happened, or 0 if it never has
	// To is a time up to which the state is complete. It is 0 if a release before 0.8.0 has
	// recorded the rollback.
	To int64 `codec:"omitempty"`
	// InPlace is set unless it was a restore, which compares the state with the database offline.
	InPlace bool `codec:"omitempty"`
	// Holds means that the restored work must wait for an operator.
	Holds bool `codec:"omitempty"`
}

// Rollback returns the latest rollback.
func (h *Host) Rollback() (r Rollback, err error) {
	details, err := h.Setting(keyRollback)
	if err == nil && details != nil {
		err = json.Unmarshal(details, &r)
	}
	if err != nil {
		return r, fmt.Errorf("read the last rollback: %w", err)
	}
	r.At, err = h.RolledBackAt()
	return r, err
}

func (r Rollback) details() []byte {
	encoded, _ := json.Marshal(r) // it holds only numbers and booleans
	return encoded
}

// RecordRollback records a rollback. It ignores the zero value.
func (h *Host) RecordRollback(r Rollback) error {
	if r.At == 0 {
		return nil
	}
	// The details come first, because earlier ones would be wrong for the new time.
	if err := h.PutSetting(keyRollback, r.details()); err != nil {
		return err
	}
	return h.PutSetting(keySetBack, encodeNumber(uint64(r.At)))
}

// Database describes the database that has the node's record tables.
type Database struct {
	Used bool
	ID   grid.ID // zero if unknown
	// Another is set after a restore, until this node has taken over the database from the cluster
	// that was backed up.
	Another bool
	// None is set if the node was restored from a backup that is known to have had no database.
	None bool
}

// Values of the first byte of DatabaseSetting. The database ID follows.
const (
	databaseOurs = 1 + iota
	databaseToTake
)

// Database returns the database setting stored by UseDatabase or TakeDatabase.
func (h *Host) Database() (d Database, err error) {
	b, err := h.Setting(DatabaseSetting)
	if err != nil {
		return d, err
	}
	if len(b) == 0 {
		b, err = h.Setting(keyNoDatabase)
		return Database{None: len(b) > 0}, err
	}
	d.Used, d.Another = true, b[0] == databaseToTake
	copy(d.ID[:], b[1:])
	return d, nil
}

// Setting returns the setting that represents d in a backup.
func (d *Database) Setting() backup.Setting {
	if !d.Used {
		return backup.Setting{Key: keyNoDatabase, Value: []byte{1}}
	}
	return backup.Setting{Key: DatabaseSetting, Value: append([]byte{databaseOurs}, d.ID[:]...)}
}

// UseDatabase records which database has the node's record tables.
func (h *Host) UseDatabase(id grid.ID) error {
	return h.PutSetting(DatabaseSetting, append([]byte{databaseOurs}, id[:]...))
}

// TakeDatabase records that this restored node must claim the given database, which still belongs
// to the cluster that was backed up.
func (h *Host) TakeDatabase(id grid.ID) error {
	return h.PutSetting(DatabaseSetting, append([]byte{databaseToTake}, id[:]...))
}

// StoredTable returns the slot table stored outside the meta group by a single node or a restore,
// or nil if there is none.
func (h *Host) StoredTable() (*shard.Table, error) {
	b, err := h.Setting(TableSetting)
	if err != nil || b == nil {
		return nil, err
	}
	return shard.DecodeTable(b)
}

// Gone returns the other nodes of the cluster whose backup this node was restored from. The result
// marks their incarnations as dead, so that their sessions end.
func (h *Host) Gone() (grid.Fences, error) {
	b, err := h.Setting(keyGone)
	if err != nil || b == nil {
		return nil, err
	}
	return decodeFences(b)
}

func decodeFences(b []byte) (grid.Fences, error) {
	in := pack.NewCursor(b)
	f, err := grid.ReadFences(&in)
	if err == nil {
		err = in.Done()
	}
	if err != nil {
		return nil, fmt.Errorf("the setting %s: %w", keyGone, err)
	}
	return f, nil
}

// number reads a numeric setting, or 0 if it is unset.
func (h *Host) number(name string) (uint64, error) {
	b, err := h.Setting(name)
	if err != nil || b == nil {
		return 0, err
	}
	return decodeNumber(name, b)
}

func encodeNumber(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func decodeNumber(name string, b []byte) (uint64, error) {
	if len(b) != 8 {
		return 0, fmt.Errorf("the setting %s has %d bytes, want 8", name, len(b))
	}
	return binary.BigEndian.Uint64(b), nil
}

// Setting returns the value stored by PutSetting, or nil if the setting does not exist.
func (h *Host) Setting(name string) ([]byte, error) {
	b, err := h.db.Get(name)
	if errors.Is(err, wal.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the setting %s: %w", name, err)
	}
	return b, nil
}

// PutSetting durably stores a node setting in the data directory. It refuses to overwrite the
// setting that holds the incarnation.
func (h *Host) PutSetting(name string, value []byte) error {
	if name == keyIncarnation {
		return fmt.Errorf("store the setting %s: the name is reserved", name)
	}
	if err := h.db.Put(name, value); err != nil {
		return fmt.Errorf("store the setting %s: %w", name, err)
	}
	return nil
}

// DescribeSetting returns a readable description of a setting, or "" for an unknown key. It fails
// if the value is corrupt.
func DescribeSetting(key string, value []byte) (string, error) {
	switch key {
	case keyIncarnation, keySetBack:
		n, err := decodeNumber(key, value)
		if err != nil {
			return "", err
		}
		if key == keyIncarnation {
			return fmt.Sprintf("start %d of the node", n), nil
		}
		when := time.UnixMicro(int64(n)).UTC().Format(time.RFC3339)
		return "rolled back to an earlier state at " + when, nil
	case keyRollback:
		return "details of the last rollback: " + string(value), nil
	case keyGone:
		f, err := decodeFences(value)
		return fmt.Sprintf("restored from a cluster with %d other nodes", len(f)), err
	case keyNoDatabase:
		return "the backup was taken without a database", nil
	case RecordsSetting:
		return "the backup has the database's records", nil
	case DatabaseSetting:
		return "the record tables are in a database", nil
	case GoModuleSetting:
		return "whether the game last ran with a Go module: " + string(value), nil
	case TableSetting:
		t, err := shard.DecodeTable(value)
		if err != nil {
			return "", err
		}
		return fmt.Sprintf("version %d, %d shards", t.Version, t.Shards()), nil
	}
	return "", nil
}
