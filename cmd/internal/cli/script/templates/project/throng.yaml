# "throng serve --watch" and "throng script" read this file by themselves.
# In production, run "throng serve --config throng.yaml".
# "throng config doc" lists all keys.
script_dir: modules
data_dir: data
