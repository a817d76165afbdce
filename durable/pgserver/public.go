package pgserver

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/manual"
)

// publicRoles are everyone, and the roles with which PostgREST serves strangers, as on Supabase.
var publicRoles = []string{"public", "anon", "anonymous", "authenticated", "web_anon"}

const (
	// findGrants skips tables with row-level security, whose policies are the operator's choice.
	findGrants = `SELECT c.relname::TEXT, r.name::TEXT FROM pg_class c
		JOIN pg_namespace n ON n.oid = c.relnamespace AND n.nspname = current_schema(),
		(SELECT rolname FROM pg_roles WHERE rolname = ANY ($2::NAME[]) AND rolname <> current_user
			UNION SELECT 'public') AS r (name)
		WHERE c.relname = ANY ($1::NAME[]) AND NOT c.relrowsecurity
		AND (has_table_privilege(r.name, c.oid, 'DELETE, TRUNCATE')
			OR has_any_column_privilege(r.name, c.oid, 'SELECT, INSERT, UPDATE'))`
	findCockroachGrants = `SELECT table_name::TEXT, lower(grantee)
		FROM information_schema.table_privileges WHERE table_schema = current_schema()
		AND table_name = ANY ($1::TEXT[]) AND lower(grantee) = ANY ($2::TEXT[])`
)

// Exposure lists tables that public roles can use.
type Exposure struct{ Tables, Roles []string }

func (e *Exposure) Error() string {
	return fmt.Sprintf("public roles (%s) can use %d of Throng's tables, such as %s; revoke their "+
		"privileges, as %s shows",
		strings.Join(e.Roles, ", "), len(e.Tables), e.Tables[0], manual.Page("operate/database.md"))
}

// CheckPrivate returns an *Exposure if a public role can use one of the current schema's tables.
func (s Server) CheckPrivate(ctx context.Context, c *pgx.Conn, tables ...string) error {
	query, table, role := findGrants, "", ""
	if s.Cockroach {
		query = findCockroachGrants
	}
	open, roles := map[string]bool{}, map[string]bool{}
	rows, _ := c.Query(ctx, query, tables, publicRoles) // ForEachRow returns the error
	_, err := pgx.ForEachRow(rows, []any{&table, &role}, func() error {
		open[table], roles[role] = true, true
		return nil
	})
	if err != nil || len(open) == 0 {
		return err
	}
	return &Exposure{slices.Sorted(maps.Keys(open)), slices.Sorted(maps.Keys(roles))}
}

// MakePrivate revokes what default privileges have granted to public roles on new tables.
func (s Server) MakePrivate(ctx context.Context, c *pgx.Conn, tables ...string) error {
	err := s.CheckPrivate(ctx, c, tables...)
	if e, is := err.(*Exposure); is {
		for i, name := range e.Tables {
			e.Tables[i] = pgx.Identifier{name}.Sanitize()
		}
		_, err = c.Exec(ctx, "REVOKE ALL ON TABLE "+strings.Join(e.Tables, ", ")+
			" FROM "+strings.Join(e.Roles, ", "))
	}
	return err
}
