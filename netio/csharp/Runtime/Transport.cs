#if UNITY_WEBGL && !UNITY_EDITOR
#error Throng's C# SDK cannot run on WebGL, which has no sockets or threads. Use Nakama's Unity SDK for web builds.
#endif
#nullable enable
using System;
using System.IO;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Threading;
using System.Threading.Tasks;

namespace Throng
{
    /// <summary>A stream of bytes to the server. One read and one write may be in progress at a time.</summary>
    public interface ITransport : IDisposable
    {
        /// <summary>Returns 0 at the end of the stream.</summary>
        ValueTask<int> Read(Memory<byte> buffer);
        /// <summary>Sends all of the bytes, which are reused once the task has completed.</summary>
        ValueTask Write(ReadOnlyMemory<byte> bytes);
    }

    /// <summary>
    /// Connects to a server. For tls:// and wss://, it must check the certificate with validate, if that is set. The
    /// token fires when the client gives up. The client then also disposes of the transport, which must end a read.
    /// </summary>
    public delegate Task<ITransport> TransportFactory(Uri address, RemoteCertificateValidationCallback? validate,
        CancellationToken cancel);

    internal static class Transports
    {
        /// <summary>Connects, and fails unless the game's certificate check has run and passed.</summary>
        public static async Task<ITransport> Dial(Uri address, Options options, CancellationToken stop)
        {
            var check = address.Scheme is "tls" or "wss" ? options.ValidateCertificate : null;
            var webSocket = options.Transport == null && address.Scheme is "ws" or "wss";
            var dial = webSocket ? WebSocketTransport.Dial : options.Transport ?? TcpTransport.Dial;
            if (check == null) return await dial(address, null, stop);
            bool? passed = null;
            try
            {
                var transport = await dial(address,
                    (sender, shown, chain, errors) => (passed = check(sender, shown, chain, errors)) == true, stop);
                if (passed == true) return transport;
                transport.Dispose();
            }
            catch (Exception e) when (passed == null && IsDistrust(e)) { }
            throw new ThrongException(ErrorCode.FailedPrecondition,
                $"the transport for {address.Scheme}:// ignores Options.ValidateCertificate" +
                (webSocket ? " on this runtime: use tls://, or set Options.Transport" : ""));
        }

        /// <summary>Recognises the failure of Mono's own check, which a reconnect must tell from an outage.</summary>
        private static bool IsDistrust(Exception e) =>
            e.GetBaseException().Message.Contains("CERTIFICATE_VERIFY_FAILED");
    }

    internal sealed class TcpTransport : ITransport
    {
        private readonly Stream _stream;

        private TcpTransport(Stream stream) => _stream = stream;

        /// <summary>Connects. The token closes the connection, even after this method has returned.</summary>
        public static async Task<ITransport> Dial(Uri address, RemoteCertificateValidationCallback? validate,
            CancellationToken stop)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            stop.Register(socket.Dispose);
            await socket.ConnectAsync(address.DnsSafeHost, address.Port).ConfigureAwait(false);
            var stream = new NetworkStream(socket, true);
            if (address.Scheme != "tls") return new TcpTransport(stream);
            var secure = new SslStream(stream, false, validate);
            await secure.AuthenticateAsClientAsync(address.DnsSafeHost).ConfigureAwait(false);
            return new TcpTransport(secure);
        }

        public ValueTask<int> Read(Memory<byte> buffer) => _stream.ReadAsync(buffer);
        public ValueTask Write(ReadOnlyMemory<byte> bytes) => _stream.WriteAsync(bytes);
        public void Dispose() => _stream.Dispose();
    }

    internal sealed class WebSocketTransport : ITransport
    {
        private readonly ClientWebSocket _socket = new();

        /// <summary>Connects. The token closes the connection, even after this method has returned.</summary>
        public static async Task<ITransport> Dial(Uri address, RemoteCertificateValidationCallback? validate,
            CancellationToken stop)
        {
            var transport = new WebSocketTransport();
            var options = transport._socket.Options;
            options.AddSubProtocol("throng.v1");
            options.KeepAliveInterval = TimeSpan.Zero; // the link sends its own pings
            if (validate != null) options.RemoteCertificateValidationCallback = validate;
            stop.Register(transport.Dispose);
            await transport._socket.ConnectAsync(address, stop).ConfigureAwait(false);
            return transport;
        }

        public async ValueTask<int> Read(Memory<byte> buffer)
        {
            for (; ; )
            {
                var result = await _socket.ReceiveAsync(buffer, default).ConfigureAwait(false);
                if (result.MessageType != WebSocketMessageType.Binary) return 0;
                if (result.Count > 0) return result.Count;
            }
        }

        public ValueTask Write(ReadOnlyMemory<byte> bytes) =>
            _socket.SendAsync(bytes, WebSocketMessageType.Binary, true, default);
        public void Dispose() => _socket.Dispose();
    }
}
