package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"time"
)

// logIn opens a console session. The admin token would be cheaper for the server to check.
func (b *bench) logIn(ctx context.Context) error {
	link := b.Server.ConsoleLink(ctx)
	origin, secret, found := strings.Cut(link, "/console/login#link=")
	if !found {
		return errors.New(link)
	}
	jar, _ := cookiejar.New(nil) // never fails
	b.origin = origin
	b.browser = &http.Client{Jar: jar, Timeout: time.Minute, Transport: &http.Transport{}}
	b.Defer(b.browser.CloseIdleConnections)
	_, err := b.send(ctx, http.MethodPost, "/admin/login/link", fmt.Sprintf(`{"link":%q}`, secret))
	return err
}

// send sends a request as the console does, and returns the reply.
func (b *bench) send(ctx context.Context, method, path, body string) ([]byte, error) {
	q, err := http.NewRequestWithContext(ctx, method, b.origin+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	a, err := b.browser.Do(q)
	if err != nil {
		return nil, err
	}
	defer a.Body.Close()
	reply, err := io.ReadAll(a.Body)
	if err == nil && a.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %.300s", method, path, a.Status, reply)
	}
	return reply, err
}
