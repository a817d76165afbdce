package abuse

import (
	"flag"
	"sync"
	"testing"
)

// streamsAbused is the number of streams that one abusive session tries to join. The default is far above the limits on
// streams and pending requests. Setting it to a million costs about six seconds of server CPU time.
var streamsAbused = flag.Int("streams", 4_000, "how many streams the tests of abuse ask for")

// memoryMax is the server's allowed peak memory in megabytes during all attacks together. Most of it is headroom for
// the race detector. The attacks request many times this amount.
const memoryMax = 700

// abuses lists the kinds of client misbehaviour. Each function checks the server's reaction.
var abuses = []struct {
	name string
	do   func(*abuser)
}{
	{"ask for much and never read", neverRead},
	{"read a byte at a time", readTrickling},
	{"speak another protocol", speakOther},
	{"say a hello that cannot be", sayBadHello},
	{"show tokens that are not good", showBadTokens},
	{"use a refresh token twice", replayRefreshToken},
	{"take up sessions of others", resumeOthers},
	{"send names and texts that cannot be", sendBadFields},
	{"ask for many streams", askForStreams},
	{"come to many streams and go", passThroughStreams},
	{"send to many streams from outside", sendFromOutside},
	{"send half a frame for ever", halfFrames},
	{"say hello a byte at a time", trickleHello},
}

// TestAbuse runs every kind of misbehaving client concurrently against one server, over TCP and WebSocket, alongside
// thousands of connections that never log in. Each misbehaving client must get an error or be disconnected, and the
// server's memory must stay bounded. A well-behaved client must be served throughout without reconnecting.
func TestAbuse(t *testing.T) {
	t.Parallel()
	v := startVictim(t)
	v.startGoodClient()
	var all sync.WaitGroup // t.Parallel would limit concurrency to the number of CPUs
	run := func(name string, web bool, do func(*abuser)) {
		all.Go(func() {
			t.Run(name, func(t *testing.T) { do(&abuser{T: t, victim: v, web: web}) })
		})
	}
	check := halfOpen(&abuser{T: t, victim: v})
	for _, a := range abuses {
		run(a.name+" over TCP", false, a.do)
		run(a.name+" by WebSocket", true, a.do)
	}
	run("send frames of WebSocket that say nothing", true, floodWeb)
	run("hide requests in others on the client port", false, smuggle)
	run("hide requests in others to the HTTP API", false, smuggleAPI)
	run("hide requests in others on the HTTP port", false, smuggleAdmin)
	all.Wait()
	check()
}
