use {axum as _, cookie as _, futures_util as _, governor as _, include_dir as _, utoipa as _, utoipa_axum as _};
