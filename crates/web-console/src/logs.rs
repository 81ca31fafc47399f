//! PLACEHOLDER
pub fn routes() -> utoipa_axum::router::OpenApiRouter<std::sync::Arc<crate::workspace::Workspace>> {
    Default::default()
}
