package admin

import (
	"fmt"
	"io"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

func (v *verdict) json(w io.Writer) error { return cli.PrintJSON(w, v) }

// label returns the health check's name for human readers. Machine-readable output uses the Check
// field instead.
func (c checkResult) label() string {
	if c.Check == "room" {
		return "capacity"
	}
	return c.Check
}

func (v *verdict) table(w io.Writer) error {
	t := cli.NewTable(w)
	fmt.Fprintln(t, "check\tstatus\tfound")
	for _, c := range v.Checks {
		fmt.Fprintf(t, "%s\t%s\t%s\n", c.label(), c.Status, c.Text)
	}
	return t.Flush()
}

// nagios writes the result in Nagios plugin format: one line, with performance data after a "|".
func (v *verdict) nagios(w io.Writer) error {
	var says, numbers []string
	for _, c := range v.Checks {
		says = append(says, c.label()+": "+c.Text)
		numbers = append(numbers, fmt.Sprintf("%s=%d", c.Check, c.Value))
	}
	_, err := fmt.Fprintf(w, "THRONG %s - %s | %s\n", nagiosWords[v.code()],
		strings.Join(says, ", "), strings.Join(numbers, " "))
	return err
}

var nagiosWords = [...]string{"OK", "WARNING", "CRITICAL", "UNKNOWN"}

// code returns the Nagios plugin exit code.
func (v *verdict) code() int {
	return map[admin.Status]int{admin.StatusDegraded: 1, admin.StatusCritical: 2}[v.Status]
}

// nagiosError prints the result or err in Nagios format, and returns an error with the plugin exit
// code.
func nagiosError(v *verdict, err error, w io.Writer) error {
	if err != nil {
		// The error may quote a proxy's error page. Nagios needs one line without "|".
		says := strings.Join(strings.Fields(strings.ReplaceAll(err.Error(), "|", "/")), " ")
		fmt.Fprintf(w, "THRONG UNKNOWN - %s\n", says)
		return exit.WithCode(err, 3)
	}
	if err := v.nagios(w); err != nil || v.code() == 0 {
		return err
	}
	return exit.WithCode(fmt.Errorf("the cluster is %s", v.Status), v.code())
}

// prometheus writes the result as gauges, for example for node_exporter's textfile collector.
func (v *verdict) prometheus(w io.Writer) error {
	for _, g := range []struct {
		name, help string
		value      func(*checkResult) uint64
	}{
		{"throng_check_status", "0 ok, 1 degraded, 2 critical.", func(c *checkResult) uint64 {
			return uint64((&verdict{Status: c.Status}).code())
		}},
		{"throng_check_value", "The observed value.",
			func(c *checkResult) uint64 { return c.Value }},
		{"throng_check_want", "The expected value.", func(c *checkResult) uint64 { return c.Want }},
	} {
		fmt.Fprintf(w, "# HELP %s %s\n# TYPE %[1]s gauge\n", g.name, g.help)
		for i := range v.Checks {
			c := &v.Checks[i]
			_, err := fmt.Fprintf(w, "%s{check=%q} %d\n", g.name, c.Check, g.value(c))
			if err != nil {
				return err
			}
		}
	}
	return nil
}
