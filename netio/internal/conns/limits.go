package conns

import (
	"time"

	"github.com/thronggrid/throng/netio/wire"
)

const (
	// LingerTicks is how many ticks a connection may stay open after its goodbye.
	LingerTicks = 20
	// StallTicks is how many ticks a slow reader has to catch up before it is disconnected. A slow
	// reader is a client with more than a quarter of OutBytesMax unread. Each unread MiB extends
	// the time by another StallTicks.
	StallTicks = 100
	// HelloTimeoutMin is the shortest Options.HelloTimeout.
	HelloTimeoutMin = ticksPerHello * time.Millisecond

	// graceTicks is how long a new unauthenticated connection is safe from eviction.
	graceTicks       = 20
	ticksPerHello    = 100                    // a tick lasts HelloTimeout / ticksPerHello
	flushBytes       = 64 << 10               // output size that triggers an early flush
	bufferBytes      = 512                    // initial output buffer size
	smallBufferBytes = 2 << 10                // larger output buffers count as large
	pooledBytesMax   = 4 << 20                // pooled output buffers per size class
	pooledHTTPMax    = 256                    // HTTP request states pooled per loop
	resultsTurn      = 32                     // worker results handled per loop iteration
	stalledTurn      = 1024                   // slow readers checked per loop iteration
	rowsTurn         = 4096                   // table rows that a sweep reads per loop iteration
	visitsTurn       = 128                    // connections that a sweep handles per iteration
	chokedPause      = 2 * time.Millisecond   // interval between checks of slow readers
	greetingBytesMax = 4 * wire.HelloBytesMax // input limit until the handshake completes
)
