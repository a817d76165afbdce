package postgres

import (
	"bufio"
	"bytes"
	_ "embed"
	"encoding/binary"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// messageBytesMax is the default of CockroachDB's sql.conn.max_read_buffer_message_size.
const messageBytesMax = 16 << 20

//go:embed cockroach.sql
var reviewed string

// Cockroach is a Proxy that makes PostgreSQL pass for CockroachDB. It shows what Throng would send
// there, and not how CockroachDB would run it.
type Cockroach struct {
	*Proxy
	// Faults, if set to N, fails one in N reads with 40001 after its first row, and reports one in
	// N successful commits of a write as ambiguous (40003).
	Faults   atomic.Int64
	Injected atomic.Int64

	t     testing.TB
	forms sync.Map // the set of statements seen, as returned by formOf
}

// AsCockroach returns a proxy for a PostgreSQL database, and its URL. Call Up to start it.
func AsCockroach(t testing.TB, address string) (c *Cockroach, through string) {
	c = &Cockroach{t: t}
	c.Proxy, through = NewProxy(t, address)
	c.cockroach = c
	return c, through
}

// ExpectReviewed fails the test for each statement so far that cockroach.sql does not list.
func (c *Cockroach) ExpectReviewed() {
	for form := range c.forms.Range {
		if !strings.Contains(reviewed, "\n"+form.(string)+"\n") {
			c.t.Errorf("check this statement against CockroachDB's documentation, and add it to "+
				"durable/recordtest/postgres/cockroach.sql:\n%s", form)
		}
	}
}

// generalisations remove what differs between tables and between ranges.
var generalisations = []struct {
	pattern *regexp.Regexp
	with    string
}{
	{regexp.MustCompile(`(\s|-- .*)+`), " "},
	{regexp.MustCompile(`\b[ts][0-9a-f]{8,16}\b|"\w+"(\."\w+")?|\b_c?\d+`), "x"},
	{regexp.MustCompile(`\$?\b\d+\b`), "x"},
	{regexp.MustCompile(`x::\w+\[\]|x (\w+ NOT NULL|DESC|= excluded.x)`), "x"},
	{regexp.MustCompile(`x(, x\b)+`), "x"},
	{regexp.MustCompile(`SELECT x, (doc|CASE)`), "SELECT $1"},
	{regexp.MustCompile(`( WHERE| AND) (\(x\) [<=>]+ \(x\)|x BETWEEN x AND x|FALSE)`), ""},
	{regexp.MustCompile(`( AND x = x)+`), ""},
}

func formOf(statement string) string {
	for _, g := range generalisations {
		statement = g.pattern.ReplaceAllString(statement, g.with)
	}
	return strings.TrimSpace(statement)
}

var toPostgres = strings.NewReplacer("version()", "'CockroachDB CCL v25.2.0'::TEXT",
	"AS OF SYSTEM TIME '-1us'", "ISOLATION LEVEL REPEATABLE READ READ ONLY",
	"AS OF SYSTEM TIME '-1s'", "ISOLATION LEVEL REPEATABLE READ READ ONLY",
	"AS OF SYSTEM TIME '-30s'", "", "autocommit_before_ddl", "crdb.autocommit_before_ddl",
	"current_setting('create_table_with_schema_locked', true)", "'on'::TEXT",
	"create_table_with_schema_locked", "crdb.create_table_with_schema_locked")

// translate records the statements of a round trip, and returns it for PostgreSQL.
func (c *Cockroach) translate(part []byte) (out []byte) {
	for in := bufio.NewReader(bytes.NewReader(part)); ; {
		m, err := message(in, nil)
		if err != nil {
			break
		} else if len(m) > messageBytesMax {
			c.t.Errorf("CockroachDB would refuse a message of %d bytes", len(m))
		}
		body := m[5:]
		if at := strings.IndexByte("QP", m[0]); at >= 0 { // a parse message has a name first
			for statement := range strings.SplitSeq(strings.Split(string(body), "\x00")[at], ";") {
				c.forms.Store(formOf(statement), true)
			}
			body = []byte(toPostgres.Replace(string(body)))
		}
		out = append(binary.BigEndian.AppendUint32(append(out, m[0]), uint32(4+len(body))), body...)
	}
	return out
}

// choose decides whether the round trip with these statements fails.
func (c *Cockroach) choose(s *session, statements []string) {
	all, code := strings.Join(statements, ";"), ""
	switch {
	case !one(&c.Faults):
	case strings.Contains(all, "INTO throng_commits") && strings.HasSuffix(all, "COMMIT"):
		code = "40003"
	case strings.Contains(all, "doc::TEXT"):
		code = "40001"
	}
	s.fault.Store(code)
}

// inject returns a message of the database's reply, changed by the chosen fault.
func (c *Cockroach) inject(s *session, m []byte) []byte {
	switch code := s.fault.Load(); {
	case m[0] == 'Z':
		if s.fault.Store(""); code == "sent" && m[5] == 'T' {
			m[5] = 'E'
		}
		return m
	case code == "sent":
		return nil
	case code == "40001" && m[0] == 'D':
		m = append(m, errorMessage("40001")...)
	case code == "40003" && string(m[5:]) == "COMMIT\x00":
		m = errorMessage("40003")
	default:
		return m
	}
	c.Injected.Add(1)
	s.fault.Store("sent")
	return m
}
