package dump

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

// backup dumps a backup file, part by part.
func (d *dumper) backup(path string, info fs.FileInfo) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	d.bar.Begin("reading", info.Size())
	r, err := backup.NewReader(d.bar.Reader(f), path)
	if err != nil {
		return d.readError(err)
	}
	d.section("backup", []field{{"file", path}, {"bytes", info.Size()}, {"made", timeOf(r.Made())}})
	var b backupContent
	for err == nil {
		if err = r.Next(); err == nil {
			d.bar.Part(r.Part().Name())
			err = b.part(d, r)
		}
	}
	d.missing()
	for _, p := range b.parts {
		d.row("part", p)
	}
	d.kinds(&b.sizes)
	if !errors.Is(err, io.EOF) {
		return d.readError(err)
	}
	d.section("end", []field{{"parts", len(r.Parts())}, {"verified", d.damage == 0}})
	return nil
}

// backupContent collects summary rows while a backup is read, so that they can be printed after the
// lists of slots and tables.
type backupContent struct {
	parts [][]field
	sizes slot.Sizes // totals for all shards
}

// part reads and verifies the current part of the backup file, such as one shard, and adds a
// summary row for it.
func (b *backupContent) part(d *dumper, r *backup.Reader) (err error) {
	var holds any
	var digest, rows uint64
	at := r.Part()
	switch at.Kind {
	case backup.KindNode:
		err = d.backedUpNode(r)
	case backup.KindShard:
		list := d.shard < 0 && d.slot >= 0 || uint64(d.shard) == at.Shard && d.shard >= 0
		segments := datadir.Scratch().Open()
		defer segments.Remove()
		content, sizes, failed := d.state(r, segments, at.Shard, list)
		digest, err = content.Digest, failed
		holds = holdingsOf(sizes)
		b.sizes.Add(sizes)
	case backup.KindRecords:
		rows, digest, err = d.backedUpRows(r)
	case backup.KindKeys:
		err = d.backedUpKeys(r)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	if err != nil {
		return err
	}
	p := r.Part()
	if p.Digest != digest || p.Rows != rows {
		d.damaged(fmt.Errorf("%s of the backup has digest %s and %d rows, but its trailer "+
			"records %s and %d", p.Name(), hexOf(digest), rows, hexOf(p.Digest), p.Rows))
	}
	line := []field{{"part", p.Name()}, {"term", nil}, {"index", nil}, {"bytes", p.Bytes},
		{"digest", nil}, {"holds", holds}}
	if p.Kind == backup.KindShard {
		line[1].value, line[2].value = p.Term, p.Index
	}
	if p.Kind == backup.KindShard || p.Kind == backup.KindRecords {
		line[4].value = hexOf(p.Digest)
	}
	b.parts = append(b.parts, line)
	return nil
}

func (d *dumper) backedUpNode(r *backup.Reader) error {
	n, err := r.Node()
	if err != nil {
		return err
	}
	d.section("node", []field{{"number", n.Number}, {"version", n.Version}})
	for _, s := range n.Settings {
		d.setting(s.Key, s.Value)
	}
	return nil
}

// setting prints one of the node's stored settings.
func (d *dumper) setting(key string, value []byte) {
	means, err := host.DescribeSetting(key, value)
	if means == "" && err == nil {
		means, err = cluster.DescribeSetting(key, value)
	}
	if err != nil {
		d.damaged(fmt.Errorf("the setting %q: %w", key, err))
	}
	d.row("setting", []field{{"setting", key}, {"bytes", len(value)}, {"means", means}})
}

// backedUpRows prints the row count and size of each record table in a backup. It returns the total
// row count and the rows' digest.
func (d *dumper) backedUpRows(r *backup.Reader) (rows, digest uint64, err error) {
	var at *record.Table
	var count, bytes int
	print := func() {
		if at != nil {
			d.row("table", []field{{"table", at.Name}, {"rows", count}, {"bytes", bytes},
				{"key", columnsOf(at.Key)}, {"columns", columnsOf(at.Columns)}})
		}
	}
	rows, digest, err = r.ReadRows(func(t *record.Table) error {
		print()
		at, count, bytes = t, 0, 0
		return nil
	}, func(_ *record.Table, r *record.Row) error {
		count++
		bytes += r.Bytes()
		return nil
	})
	print()
	return rows, digest, err
}

// backedUpKeys lists the key files in a backup, without their contents.
func (d *dumper) backedUpKeys(r *backup.Reader) error {
	secrets, err := r.Secrets()
	for _, s := range secrets {
		d.row("secret", []field{{"secret", s.Name}, {"bytes", len(s.Text)}})
	}
	return err
}

func columnsOf(columns []record.Column) []string {
	var out []string
	for _, c := range columns {
		out = append(out, fmt.Sprintf("%s %v", c.Name, c.Type))
	}
	return out
}
