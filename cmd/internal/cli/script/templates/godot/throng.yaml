# "throng serve --watch" and "throng script" read this file by themselves.
# In production, run "throng serve --config throng.yaml".
# "throng config doc" lists all keys.
# Godot neither imports nor exports server/, so the server's code and secrets stay out of your game.
script_dir: server/modules
data_dir: server/data
