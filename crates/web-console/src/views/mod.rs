//! PLACEHOLDER
use std::sync::Arc;
pub struct Monitor;
impl Monitor {
    pub fn start(_: Arc<dyn crate::source::Source>, _served_by: String) -> Arc<Self> {
        Arc::new(Self)
    }
    /// The cluster of the latest observation.
    pub fn cluster(&self) -> Option<Arc<model::Cluster>> {
        None
    }
}
pub fn routes() -> utoipa_axum::router::OpenApiRouter<Arc<Monitor>> {
    Default::default()
}
