using System.Collections.Concurrent;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;

namespace Throng.Conformance;

/// <summary>Runs one player's commands.</summary>
internal sealed class Player(Action<string> print, Action checkThread)
{
    private readonly ConcurrentDictionary<string,
        (JoinedStream Stream, ConcurrentDictionary<ulong, Guid> Announced)> _joined = [];
    private readonly BlockingCollection<string> _matches = [];
    private readonly CancellationTokenSource _calls = new();
    private Client _client = null!;
    private SharedCommands? _shared;
    private UserStatus? _followed;

    private Room Room => (Room)_joined["room"].Stream;
    private Match Game => (Match)_joined["match"].Stream;
    private Party Party => (Party)_joined["party"].Stream;
    private TurnMatch Turns => (TurnMatch)_joined["turn"].Stream;

    private void Emit(string text)
    {
        checkThread();
        print(text);
    }

    private static async Task<string> Done(Task task)
    {
        await task;
        return "";
    }

    private static ulong Session(string hex) => Ids.ParseSession($"00000000-0000-0000-{hex.Insert(4, "-")}");

    public async Task<string> Run(string command, string[] a) => command switch
    {
        "connect" => await Connect(a),
        "session" => $"{_client.SessionId:x16}",
        "tokens" => $"{_client.Tokens!.Token} {_client.Tokens.RefreshToken}",
        "close" => await Done(_client.CloseAsync()),
        "suspend" => await Done(Task.Run(_client.Suspend)),
        "abort" => await Done(Task.Run(_calls.Cancel)),
        "link" => await Done(_client.LinkAsync(Identity(a[0], a[1], ""))),
        "unlink" => await Done(_client.UnlinkAsync(Identity(a[0], a[1], ""))),
        "wake" => await Done(Task.Run(_client.Wake)),
        "moveClock" => MoveClock(long.Parse(a[0])),
        "save" => await _client.SaveAsync("saves", a[0], a[1], a[2]),
        "load" => await _client.LoadAsync("saves", a[0]) ?? "",
        "setStatus" => await Done(_client.SetStatusAsync(a[0])),
        "follow" => (_followed = (await _client.FollowAsync(Guid.Parse(a[0])))[0]).Status,
        "status" => _followed is { Online: true } ? _followed.Status : "offline",
        "pushes" => ReportPushes(),
        "submit" => $"{(await _client.Board.SubmitAsync(a[0], long.Parse(a[1]), cancel: _calls.Token)).Score}",
        "call" => await _client.CallAsync(a[0], a[1], a[2] != "", _calls.Token),
        "op" => await ByName.Call(_client, a[0], a[1]),
        "purchase" => await _client.Purchases.ValidateAsync(Enum.Parse<Store>(a[0], true), a[1], a[2] == "" ? null
            : a[2]) is [var p]
            ? $"{p.ProductId} {Lower(p.SeenBefore)}" : "none",
        "importFriends" => await Done(_client.ImportFriendsAsync(Identity(a[0], a[1], ""))),
        "profile" => await Profile(a[0], Guid.Parse(a[1])),
        "configure" => await Done(Task.WhenAll(Party.UpdateAsync(open: true), Party.UpdateAsync(label: "x"))) +
            $"{Lower(Party.Settings.Open)} {Party.Settings.Label}",
        "subscribe" => await Subscribe(a[0]),
        "matchmake" => await Matchmake(a[0], int.Parse(a[1])),
        "matched" => await Task.Run(_matches.Take),
        "join" => await Join(a[0], a[1], a[2]),
        "cancelJoin" => await CancelJoin(a[0], a[1], int.Parse(a[2]), a[3] != ""),
        "restored" => $"{string.Join(",", _client.RestoredMatches)} {string.Join(",", _client.RestoredParties)}",
        "code" => Game.Code,
        "spectating" => Lower(Game.IsSpectator),
        "members" => Members(a[0]),
        "leave" => await Done(_joined[a[0]].Stream.LeaveAsync()),
        "say" => $"{(await Room.SendAsync(a[0])).Seq}",
        "edit" => await Done(Room.UpdateAsync(long.Parse(a[0]), a[1])),
        "signal" => await Done(Room.SignalAsync(a[0])),
        "send" => Lower(((DataStream)_joined[a[0]].Stream).Send(long.Parse(a[1]), a[2])),
        "sendToNobody" => Lower(((DataStream)_joined[a[0]].Stream).Send(long.Parse(a[1]), a[2], Array.Empty<ulong>())),
        "tell" => Lower(Game.SendMessage(a[0], Json.Value(a[1]))),
        "ask" => $"{await Game.CallAsync(a[0], Json.Value(a[1]), _calls.Token)} {_shared!.Run("shared")}",
        "askMany" => string.Join(" ", await Task.WhenAll(Enumerable.Range(0, int.Parse(a[0])).Select(_ => Add()))),
        "accept" => await Done(Party.AcceptAsync(Session(a[0]))),
        "decline" => await Done(Party.RemoveAsync(Session(a[0]))),
        "leading" => Lower(Party.Leading),
        "shared" or "each" or "smooth" or "allocated" => _shared!.Run(command),
        "view" => Turns.View.Data,
        "play" => (await Turns.PlayAsync(a[0])).Data,
        _ => throw new ArgumentException($"the driver has no command {command}"),
    };

    private static string Lower(object value) => value.ToString()!.ToLowerInvariant();

    private static Login Identity(string provider, string secret, string second)
    {
        var tokens = new Queue<string>([secret, second]);
        return provider switch
        {
            "device" => Login.Device(secret),
            "custom" => Login.Custom(secret),
            "jwt" => Login.Jwt(secret),
            "jwtSource" => Login.Jwt(() => Task.FromResult(tokens.Dequeue())),
            "email" => Login.Email(secret, second),
            "token" => Login.Token(secret, second == "" ? null : second),
            "apple" => Login.Apple(secret),
            "google" => Login.Google(secret),
            "facebook" => Login.Facebook(secret),
            "facebookInstant" => Login.FacebookInstant(secret),
            "steam" => Login.Steam(secret),
            "oidc" => Login.Oidc(secret),
            "provider" => Login.Provider("mock", $"{{\"id\":\"{secret}\"}}"),
            "gameCenter" when secret.Split(' ') is var f =>
                Login.GameCenter(f[0], f[1], long.Parse(f[2]), f[3], f[4], f[5]),
            _ => throw new ArgumentException($"the driver has no login {provider}"),
        };
    }

    /// <summary>A process cannot set its own clock, so this moves the client's last reading the other way.</summary>
    private string MoveClock(long ms)
    {
        static FieldInfo Field(object of, string name) =>
            of.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)!;
        var loop = Field(_client, "Loop").GetValue(_client)!;
        var last = Field(loop, "_lastWall");
        lock (Field(loop, "_gate").GetValue(loop)!)
            last.SetValue(loop, ((DateTime)last.GetValue(loop)!).AddMilliseconds(-ms));
        return "";
    }

    private async Task<string> Connect(string[] a)
    {
        var options = new Options
        {
            GameVersion = "1.5",
            ApiKey = a[4] == "" ? null : a[4],
            Patience = TimeSpan.FromMilliseconds(long.Parse(a[5])),
            Timeout = TimeSpan.FromMilliseconds(long.Parse(a[6])),
            SessionStore = a[7] == "" ? null : new NamedStore(a[7]),
            Transport = Environment.GetEnvironmentVariable("OWN_TRANSPORT") == null ? null : TrustingTransport.Dial,
        };
        if (Environment.GetEnvironmentVariable("TRUSTED_CERTIFICATE") is { } file)
            options.ValidateCertificate = (_, shown, _, _) =>
                shown!.GetCertHashString() == new X509Certificate2(file).GetCertHashString();
        _client = await Client.ConnectAsync(a[0], Identity(a[1], a[2], a[3]), options);
        _client.StateChanged += (state, _) => Emit($"state {Lower(state)}");
        _client.MaintenanceChanged += notice => Emit($"maintenance {notice?.Message ?? "over"}");
        _client.SessionLost += () => Emit("sessionLost");
        _client.Notified += n =>
        {
            var other = new Thread(_client.Wake); // deadlocks if the SDK holds its lock while it calls a handler
            other.Start();
            other.Join();
            Emit($"notification {n.Subject}");
        };
        _client.TokensRenewed += tokens => Emit($"token {tokens.Token}");
        _client.Matched += m => _matches.Add($"{m.Match}");
        _client.StatusChanged += status => _followed = status;
        _client.Error += e => Emit($"error {e.Message}");
        return $"{_client.UserId}";
    }

    private async Task<string> Add()
    {
        try { return $"{await Game.CallAsync("add")}"; }
        catch (ThrongException e)
        {
            var code = Json.Snake(e.Code).ToUpperInvariant();
            print($"refused {code}");
            return code;
        }
    }

    private string ReportPushes()
    {
        _client.Pushed += (kind, body) => Emit($"push {Lower(kind)} {Json.Write(body)}");
        return "";
    }

    private async Task<string> Profile(string username, Guid group)
    {
        await _client.UpdateProfileAsync(username, "Zoë", location: "Oslo");
        var me = await _client.MeAsync();
        var (friends, members) = (await _client.FriendsAsync(), await _client.GroupMembersAsync(group));
        return $"{me.Profile.DisplayName} {me.Profile.Location} {me.Wallet["coins"]} {me.Identities[0].Provider} " +
            $"{friends.Single().Profile.Username} {members.Single().Profile.Username}";
    }

    private async Task<string> Subscribe(string receipt)
    {
        var bought = await _client.Purchases.ValidateSubscriptionAsync(Store.Apple, receipt);
        var all = await _client.Purchases.SubscriptionsAsync();
        var active = bought.Active && bought.ExpiryTime > bought.PurchaseTime;
        return $"{bought.ProductId} {Lower(active)}; {all.Single().ProductId}";
    }

    private async Task<string> Matchmake(string pool, int size)
    {
        var ticket =
            new Ticket { Query = $"+properties.pool:{pool}", Properties = $"{{\"pool\":\"{pool}\"}}", Min = size };
        var search = _joined.ContainsKey("party") ? Party.MatchmakeAsync(ticket, _calls.Token)
            : _client.MatchmakeAsync(ticket, _calls.Token);
        return $"{(await search).Match}";
    }

    private async Task<string> CancelJoin(string kind, string name, int ms, bool again)
    {
        var stop = new CancellationTokenSource();
        var first = Join(kind, name, "", stop.Token);
        await Task.WhenAny(first, Task.Delay(ms));
        stop.Cancel();
        try { if (again) return await Join(kind, name, ""); }
        catch (ThrongException e) when (e.Code == ErrorCode.AlreadyExists) { return await first; } // it was too late
        if ((await Task.WhenAny(first)).IsCanceled) return "";
        await first;
        return await Done(_joined[kind].Stream.LeaveAsync());
    }

    private async Task<string> Join(string kind, string name, string option, CancellationToken cancel = default)
    {
        JoinedStream stream = (kind, name) switch
        {
            ("room", _) => await _client.JoinRoomAsync(name, new() { History = int.Parse("0" + option) }, cancel),
            ("direct", _) => await _client.JoinDirectAsync(Guid.Parse(name), cancel: cancel),
            ("group", _) => await _client.JoinGroupChatAsync(Guid.Parse(name), cancel: cancel),
            ("match", "") => await _client.CreateMatchAsync(cancel: cancel),
            ("match", _) =>
                await _client.JoinMatchAsync(name,
                    new() { Metadata = new Dictionary<string, string> { ["pass"] = option } }, cancel),
            ("play", _) => await _client.PlayAsync(name, option == "" ? null : option, cancel: cancel),
            ("playCode" or "playSeated", _) => await _client.PlayAsync(name, option, cancel: cancel),
            ("playExisting", _) => await _client.PlayExistingAsync(name, option, cancel: cancel),
            ("playNew", _) => await _client.PlayNewCodeAsync(name, cancel: cancel),
            ("playMode", _) =>
                await _client.PlayAsync(name, null, new Dictionary<string, string> { ["mode"] = option }, cancel),
            ("watch", _) => await _client.WatchAsync(Guid.Parse(name), option == "" ? null : option, cancel),
            ("watchCode", _) => await _client.WatchAsync(name, option, cancel),
            ("partyPlayNew", _) => await Party.PlayNewCodeAsync(name, cancel: cancel),
            ("partyPlay", _) => await Party.PlayAsync(name, option == "" ? null : option, cancel: cancel),
            ("named", _) => await _client.CreateMatchAsync(name, cancel: cancel),
            ("party", "") => await _client.CreatePartyAsync(open: option == "open", cancel: cancel),
            ("party", _) => await _client.JoinPartyAsync(Guid.Parse(name), cancel),
            _ => await _client.JoinTurnMatchAsync(name, cancel: cancel),
        };
        kind = kind switch { "direct" or "group" => "room", _ when stream is Match => "match", _ => kind };
        // The members come from the events, so that the suite checks those too.
        var members = new ConcurrentDictionary<ulong, Guid>();
        stream.Joined += m => members[m.Session] = m.User;
        stream.Left += m => members.TryRemove(m.Session, out _);
        foreach (var m in stream.Members) members[m.Session] = m.User;
        stream.Away += m => Emit($"presence {kind} away {m.User}");
        stream.Back += m => Emit($"presence {kind} back {m.User}");
        stream.Closed += e =>
        {
            Emit($"{kind} close");
            if (e?.Reason != null) Emit($"ended {kind} {e.Reason} {e.Result}");
        };
        if (stream is DataStream match) match.Received += d => Emit($"{kind} data {d.OpCode} {d.Text}");
        if (stream is Match realTime) _shared = new(realTime, Emit);
        if (stream is Match named) named.MessageReceived += m => Emit($"named {m.Name} {m.Data}");
        if (stream is Party group) group.Seated += e => Emit($"seated {e.Module} {e.Code}");
        if (stream is Party party) party.Requested += player => Emit($"request {player.Session:x16}");
        if (stream is Room room)
        {
            room.Changed += m => Emit($"change {m.Seq} {m.Content}");
            room.Signaled += s => Emit($"signal {s.Content}");
            room.Gone += count => Emit($"gone {count}");
            room.Reset += after => Emit($"reset {after}");
            room.Received += m => Emit($"message {m.Seq} {m.Content}");
        }
        _joined[kind] = (stream, members);
        return $"{stream.Stream.Id}";
    }

    private string Members(string kind)
    {
        static string Sorted(IEnumerable<Guid> users) =>
            string.Join(" ", users.Select(u => $"{u}").OrderBy(u => u, StringComparer.Ordinal));
        var (fromEvents, listed) =
            (Sorted(_joined[kind].Announced.Values), Sorted(_joined[kind].Stream.Members.Select(m => m.User)));
        return fromEvents == listed ? listed : $"the events gave {fromEvents}, but the list has {listed}";
    }
}
