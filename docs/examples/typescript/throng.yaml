script_dir: modules
