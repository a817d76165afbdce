package pgserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
)

// The errors for a URL whose settings cannot take effect.
var (
	ErrRejected = errors.New("the connection pooler rejects a parameter of the URL; " +
		"write settings as ?name=value, or use ALTER ROLE SET")
	ErrPathIgnored = errors.New("the connection pooler ignores the URL's search_path")
	ErrNoSchema    = errors.New("the schema is missing or inaccessible")
)

// Settings holds the session settings of a URL, such as search_path. They are sent at login until
// a pooler rejects that. It is safe for concurrent use.
type Settings struct {
	values   map[string]string
	path     []string // the schemas of search_path
	rejected atomic.Bool
}

var (
	pathOption = regexp.MustCompile(`(?:-c\s*|--)search[_-]path=((?:\\.|\S)+)`)
	schemaName = regexp.MustCompile(`"((?:[^"]|"")+)"|[^,\s]+`)
)

// NewSettings returns the settings of a parsed URL.
func NewSettings(c *pgx.ConnConfig) *Settings {
	s := &Settings{values: maps.Clone(c.RuntimeParams)}
	s.path = schemas(s.values["search_path"])
	if m := pathOption.FindStringSubmatch(s.values["options"]); m != nil && s.path == nil {
		s.path = schemas(strings.ReplaceAll(m[1], `\ `, " "))
	}
	for _, startupOnly := range []string{"application_name", "client_encoding", "options"} {
		delete(s.values, startupOnly)
	}
	return s
}

// schemas parses a value of search_path.
func schemas(path string) (names []string) {
	for _, m := range schemaName.FindAllStringSubmatch(path, -1) {
		if m[1] == "" {
			m[1] = strings.ToLower(m[0])
		}
		names = append(names, strings.ReplaceAll(m[1], `""`, `"`))
	}
	return names
}

// Connect calls connect, which must use BeforeConnect, and calls it again if a pooler has rejected
// the settings.
func Connect[T any](
	ctx context.Context, s *Settings, connect func(context.Context) (T, error),
) (T, error) {
	for {
		adapted := s.rejected.Load()
		conn, err := connect(ctx)
		switch {
		case err == nil || !strings.Contains(err.Error(), "unsupported startup parameter"):
			return conn, err
		case adapted:
			return conn, fmt.Errorf("%w: %w", ErrRejected, err)
		}
		s.rejected.Store(true)
	}
}

// BeforeConnect removes the unsent settings from one connection's copy of the configuration.
func (s *Settings) BeforeConnect(_ context.Context, c *pgx.ConnConfig) error {
	for name := range s.Unsent() {
		delete(c.RuntimeParams, name)
	}
	return nil
}

// Unsent returns the settings that each transaction must apply. Do not modify the result.
func (s *Settings) Unsent() map[string]string {
	if s.rejected.Load() {
		return s.values
	}
	return nil
}

// SetLocal returns the SQL to append to BEGIN, which applies the unsent settings. It takes no
// snapshot, so the isolation level can still be chosen.
func (s *Settings) SetLocal() (sql string) {
	for name, value := range s.Unsent() {
		values := []string{value}
		if name == "search_path" && s.path != nil {
			values = slices.Clone(s.path)
		}
		for i := range values {
			values[i] = Literal(values[i])
		}
		sql += "; SET LOCAL " + pgx.Identifier{name}.Sanitize() + " = " + strings.Join(values, ", ")
	}
	return sql
}

var escaper = strings.NewReplacer(`\`, `\\`, `'`, `''`)

// Literal returns text as a string constant.
func Literal(text string) string { return "e'" + escaper.Replace(text) + "'" }

// CheckSchema returns ErrPathIgnored or ErrNoSchema if new tables would not go into the first
// schema of the URL's search_path. The unsent settings must be in effect.
func (s *Settings) CheckSchema(ctx context.Context, c *pgx.Conn) error {
	var schema, path string
	wanted := cmp.Or(s.path...)
	err := c.QueryRow(ctx, "SELECT coalesce(current_schema(), ''), current_setting('search_path')").
		Scan(&schema, &path)
	switch {
	case err != nil || schema != "" && (wanted == "" || schema == wanted):
		return err
	case strings.Trim(path, `"`) == "":
		return fmt.Errorf("%w: search_path is empty; if pg_restore ran through a pooler, restart "+
			"the pooler", ErrNoSchema)
	case wanted != "" && !slices.Equal(schemas(path), s.path):
		return fmt.Errorf("%w, so the schema is %q instead of %q; set it with ALTER ROLE ... SET "+
			"search_path and restart the pooler, or remove it from the URL to keep using %[2]q",
			ErrPathIgnored, schema, wanted)
	case wanted == "$user" && schema != "":
		return nil
	}
	return fmt.Errorf("%w: %q; create it, and grant this role USAGE on it", ErrNoSchema,
		cmp.Or(wanted, path))
}
