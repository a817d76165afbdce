// Package lan is a network between cluster nodes in which each one-way link can be cut, delayed or
// made lossy. Node 0 stands for the benchmark process and its clients. Rules holds the faults, can
// change at any time and is safe for concurrent use. Two transports apply them:
//
//   - Switch puts each node in a network namespace with a TUN device, and forwards every packet
//     through this process, so TCP sees real loss. It needs no bridge or netem, which some
//     kernels do not have. Its devices and namespaces disappear even if the benchmark is killed.
//   - Proxies is the fallback: a TCP proxy in front of each peer port on 127.0.0.1. A cut link
//     holds bytes until it is restored, and loss becomes delay. Clients bypass the proxies.
//     Dialing a dead node succeeds, and the connection is then reset.
package lan
