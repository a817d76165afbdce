package importer

import (
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/thronggrid/throng/grid"
)

// Time scans a timestamp as Unix microseconds. NULL becomes 0, and so does 1970-01-01, which is
// Nakama's "not set". Early versions stored that date in the database's time zone.
type Time int64

// ScanTimestamptz implements pgtype.TimestamptzScanner.
func (t *Time) ScanTimestamptz(v pgtype.Timestamptz) error {
	if v.InfinityModifier != pgtype.Finite {
		return errors.New("a time is infinite: replace it with a date")
	}
	if *t = Time(v.Time.UnixMicro()); !v.Valid || *t < Time(24*time.Hour/time.Microsecond) {
		*t = 0
	}
	return nil
}

// JSON scans a jsonb value without the spaces that the database adds. Numbers keep all their
// digits. Each scan reuses the buffer.
type JSON []byte

// ScanBytes implements pgtype.BytesScanner.
func (j *JSON) ScanBytes(text []byte) error {
	out, quoted, escaped := (*j)[:0], false, false
	for _, c := range text {
		switch {
		case escaped:
			escaped = false
		case c == '\\':
			escaped = true
		case c == '"':
			quoted = !quoted
		case c == ' ' && !quoted:
			continue
		}
		out = append(out, c)
	}
	*j = out
	return nil
}

// Text scans a string. NULL becomes "".
type Text string

// ScanText implements pgtype.TextScanner.
func (t *Text) ScanText(v pgtype.Text) error {
	*t = Text(v.String)
	return nil
}

// scannedID scans a UUID. NULL becomes the zero id.
type scannedID grid.ID

// ScanUUID implements pgtype.UUIDScanner.
func (id *scannedID) ScanUUID(v pgtype.UUID) error {
	*id = v.Bytes
	return nil
}
