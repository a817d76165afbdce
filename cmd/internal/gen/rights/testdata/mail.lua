require("nakama").register_mail(function() end)
