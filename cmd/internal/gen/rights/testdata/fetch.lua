require("nakama").register_rpc(function(_, url)
  require("nakama").http_request(url, "GET", {}, "", 60000)
  return "fetched"
end, "fetch")
