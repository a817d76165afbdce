extends Node2D

const SPEED := 240.0

var number := 0

@onready var _body: ColorRect = $Body
@onready var _number: Label = $Number


func _ready() -> void:
	_body.color = Color.from_hsv(fmod(0.3 + number * 0.29, 1), 0.6, 0.8)
	_number.text = str(number)
	set_physics_process(is_multiplayer_authority())


func _physics_process(delta: float) -> void:
	position += Input.get_vector("ui_left", "ui_right", "ui_up", "ui_down") * SPEED * delta
	position = position.clamp(Vector2.ZERO, get_viewport_rect().size)
