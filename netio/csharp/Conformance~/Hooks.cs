using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;

namespace Throng.Conformance;

internal sealed class NamedStore(string name) : ISessionStore
{
    private static readonly ConcurrentDictionary<string, string> All = [];

    public string? Load() => All.GetValueOrDefault(name);
    public void Save(string state) => All[name] = state;
}

/// <summary>A game's own transport, which forgets the certificate check.</summary>
internal sealed class TrustingTransport(Stream stream) : ITransport
{
    public static async Task<ITransport> Dial(Uri address, RemoteCertificateValidationCallback? _, CancellationToken __)
    {
        var socket = new TcpClient(address.Host, address.Port).GetStream();
        var secure = new SslStream(socket, false, (_, shown, _, _) => shown != null);
        await secure.AuthenticateAsClientAsync(address.Host);
        return new TrustingTransport(secure);
    }

    public ValueTask<int> Read(Memory<byte> buffer) => stream.ReadAsync(buffer);
    public ValueTask Write(ReadOnlyMemory<byte> bytes) => stream.WriteAsync(bytes);
    public void Dispose() => stream.Dispose();
}
