package imports

import (
	"bytes"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/bulk"
)

// gate is a proxy for the admin port. It holds the importer at the end of its writes, so that the
// import cannot finish before a kill that is late.
type gate struct {
	addr    string
	killed  chan struct{} // close it to let the importer go on
	writing atomic.Bool
	proxy   httputil.ReverseProxy
}

// openGate starts a gate in front of the given admin address. It stops when the run ends.
func (b *bench) openGate(admin string) (*gate, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	const idleMax = 16 // more than the importer's concurrent requests
	target := &url.URL{Scheme: "http", Host: admin}
	transport := &http.Transport{MaxIdleConnsPerHost: idleMax}
	g := &gate{addr: l.Addr().String(), killed: make(chan struct{}), proxy: httputil.ReverseProxy{
		Transport: transport, ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) },
		// The importer must see a killed server as a broken connection.
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) {
			panic(http.ErrAbortHandler)
		},
	}}
	server := &http.Server{Handler: g}
	b.Defer(transport.CloseIdleConnections)
	b.Cleanup(server.Close)
	go server.Serve(l)
	return g, nil
}

// ServeHTTP implements http.Handler.
func (g *gate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the importer has gone
	}
	if q, err := bulk.DecodeRequest(body); err == nil && q.Action == bulk.WriteItems {
		g.writing.Store(true)
	} else if g.writing.Load() {
		select {
		case <-g.killed:
		case <-r.Context().Done():
			return
		}
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	g.proxy.ServeHTTP(w, r)
}
