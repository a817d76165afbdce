package process

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const (
	requestTimeout = 5 * time.Second // timeout of an admin HTTP request
	answerBytesMax = 16 << 20
)

// AdminFlags returns the flags with which a throng command reaches the server's admin port.
func (t *Throng) AdminFlags() []string {
	return []string{"--http-addr", t.options.HTTP, "--admin-token-file", t.adminTokenFile()}
}

func (t *Throng) adminTokenFile() string {
	return filepath.Join(filepath.Dir(t.KeyFile()), adminFile)
}

// Get fetches a path from the server's admin port. It returns the body even for an error status.
func (t *Throng) Get(ctx context.Context, path string) ([]byte, error) {
	return t.send(ctx, http.MethodGet, path, requestTimeout)
}

// ConsoleLink returns a link that logs in to the server's console, or else the reason why there is
// none.
func (t *Throng) ConsoleLink(ctx context.Context) string {
	body, err := t.send(ctx, http.MethodPost, "/admin/login/links", requestTimeout)
	link, err := Decode[struct{ URL string }](body, err)
	if err != nil {
		return fmt.Sprintf("run 'throng admin console' for a link (%v)", err)
	}
	return link.URL
}

// AdminRequest returns an authorised request to the server's admin port.
func (t *Throng) AdminRequest(
	ctx context.Context, method, path string, body io.Reader,
) (*http.Request, error) {
	token, err := os.ReadFile(t.adminTokenFile())
	if err != nil {
		return nil, fmt.Errorf("read the admin token: %w", err)
	}
	q, err := http.NewRequestWithContext(ctx, method, "http://"+t.options.HTTP+path, body)
	if err != nil {
		return nil, fmt.Errorf("admin request: %w", err)
	}
	q.Header.Set("Authorization", "Bearer "+firstKey(token))
	return q, nil
}

func (t *Throng) send(
	ctx context.Context, method, path string, timeout time.Duration,
) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	q, err := t.AdminRequest(ctx, method, path, http.NoBody)
	if err != nil {
		return nil, err
	}
	direct := &http.Transport{DisableKeepAlives: true} // a new Transport ignores HTTP_PROXY
	a, err := direct.RoundTrip(q)
	if err != nil {
		return nil, fmt.Errorf("admin request: %w", err)
	}
	defer a.Body.Close()
	said, err := io.ReadAll(io.LimitReader(a.Body, answerBytesMax))
	if err == nil && a.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s returned %s", q.URL, a.Status)
	}
	return said, err
}

// Metrics returns the server's metrics by name, summed over their labels.
func (t *Throng) Metrics(ctx context.Context) (map[string]float64, error) {
	text, err := t.Get(ctx, "/metrics")
	if err != nil {
		return nil, err
	}
	return parseMetrics(string(text))
}

// HeapProfile forces a garbage collection, and returns a profile of the heap in pprof's format.
func (t *Throng) HeapProfile(ctx context.Context) ([]byte, error) {
	return t.send(ctx, http.MethodGet, "/debug/pprof/heap?gc=1", ReadyWait)
}

// MetricsAfterGC is like Metrics, but first forces a garbage collection, so that the heap metrics
// count only live objects.
func (t *Throng) MetricsAfterGC(ctx context.Context) (map[string]float64, error) {
	if _, err := t.HeapProfile(ctx); err != nil {
		return nil, err
	}
	return t.Metrics(ctx)
}

// parseMetrics reads the text format of Prometheus, and adds up all values of one name.
func parseMetrics(text string) (map[string]float64, error) {
	sums := map[string]float64{}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		name, rest := line, ""
		if at := strings.IndexAny(line, "{ "); at >= 0 {
			name, rest = line[:at], line[at:]
		}
		if strings.HasPrefix(rest, "{") {
			rest = rest[strings.LastIndex(rest, "}")+1:]
		}
		fields := strings.Fields(rest)
		if len(fields) == 0 {
			return nil, fmt.Errorf("read metrics: no value in %q", line)
		}
		value, err := strconv.ParseFloat(fields[0], 64)
		if err != nil {
			return nil, fmt.Errorf("read metrics: invalid number %q in %q", fields[0], line)
		}
		sums[name] += value
	}
	return sums, nil
}
