package population

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// The counters that are not metrics of Throng. They hold seconds, so their rates are cores.
const (
	ServerCPU = "server CPU"
	LoadCPU   = "load CPU" // of this process and the load processes
)

// PeerMessages is the metric that counts messages between nodes.
const PeerMessages = "throng_peer_messages_sent_total"

// Usage is a reading of the resources that the servers and the load have used.
type Usage struct {
	At       time.Time
	RSS      float64              // of all servers, in bytes
	Peak     float64              // the sum of the servers' highest RSS
	LoadPeak float64              // the same for the load processes
	Counters map[string]float64   // summed over the servers
	Nodes    []map[string]float64 // each node's metrics, after AddMetrics
}

// ReadUsage reads the CPU time and memory of processes. It skips a nil server, which stands for an
// external one. If a server has exited, it returns an error along with the usage of the others.
func ReadUsage(servers, loads []*process.Process) (Usage, error) {
	server, err := readProcesses(servers)
	load, _ := readProcesses(loads) // the pipes to a load process report its end
	return Usage{At: time.Now(), RSS: server.rss, Peak: server.peak, LoadPeak: load.peak,
		Counters: map[string]float64{
			ServerCPU: server.cpu.Seconds(),
			LoadCPU:   (load.cpu + process.SelfCPU()).Seconds(),
		}}, err
}

type resources struct {
	cpu  time.Duration
	rss  float64
	peak float64
}

func readProcesses(all []*process.Process) (sum resources, err error) {
	for _, p := range all {
		if p == nil {
			continue
		}
		cpu, cpuErr := p.CPU()
		memory, memoryErr := p.Memory()
		err = errors.Join(err, cpuErr, memoryErr)
		sum.cpu += cpu
		sum.rss += float64(memory.RSS)
		sum.peak += float64(memory.Peak)
	}
	return sum, err
}

// AddMetrics adds the metrics of the nodes that the benchmark has started. An overloaded node gets
// a minute to answer.
func (u *Usage) AddMetrics(ctx context.Context, nodes []*process.Throng) error {
	const retryEvery = 250 * time.Millisecond
	for _, node := range nodes {
		if !node.Owned() {
			continue
		}
		var metrics map[string]float64
		err := process.Retry(ctx, time.Minute, retryEvery, func(ctx context.Context) (err error) {
			metrics, err = node.Metrics(ctx)
			return err
		})
		if err != nil {
			return err
		}
		u.Nodes = append(u.Nodes, metrics)
		for name, value := range metrics {
			u.Counters[name] += value
		}
	}
	return nil
}

// Growth returns how much a counter has grown since an earlier reading.
func (u Usage) Growth(counter string, before Usage) float64 {
	return u.Counters[counter] - before.Counters[counter]
}

// RatesSince returns each counter's growth per second.
func (u Usage) RatesSince(before Usage) map[string]float64 {
	rates := map[string]float64{}
	for name := range u.Counters {
		rates[name] = u.Growth(name, before) / u.At.Sub(before.At).Seconds()
	}
	return rates
}

// Cores returns the average number of cores that the servers have used since an earlier reading.
// If one has exited meanwhile, the result is too low, but never negative.
func (u Usage) Cores(before Usage) float64 { return max(0, u.RatesSince(before)[ServerCPU]) }
